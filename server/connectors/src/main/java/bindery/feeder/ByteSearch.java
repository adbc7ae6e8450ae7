package bindery.feeder;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Finds a byte in an array, testing eight bytes at a time. The JDK does this only for strings. */
public final class ByteSearch {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long LOW_BITS = 0x0101_0101_0101_0101L;
  private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

  private ByteSearch() {}

  /** Returns the first index of an ASCII character in {@code [from, to)}, or {@code to}. */
  public static int indexOf(byte[] bytes, int from, int to, char ascii) {
    long pattern = ascii * LOW_BITS;
    int index = from;
    for (; index <= to - Long.BYTES; index += Long.BYTES) {
      long difference = (long) LONGS.get(bytes, index) ^ pattern;
      if (((difference - LOW_BITS) & ~difference & HIGH_BITS) != 0) { // one of its bytes is zero
        break;
      }
    }
    while (index < to && bytes[index] != ascii) {
      index++;
    }
    return index;
  }
}
