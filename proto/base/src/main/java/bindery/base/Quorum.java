package bindery.base;

/** Computes how many of a cluster's voters form a majority. */
public final class Quorum {
  private Quorum() {}

  public static int of(int voters) {
    return voters / 2 + 1;
  }
}
