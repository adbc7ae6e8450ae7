package bindery.deploy.judge;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that messages and logs are written for operators. */
public final class MessageAssertions {
  private MessageAssertions() {}

  /** Fails if a line names a Java exception, or has diagnostics of Netty or gRPC. */
  public static void assertNoJavaInternals(String text) {
    assertThat(text.lines())
        .filteredOn(
            line ->
                line.matches(
                    ".*(\\wException|Channel Pipeline|io exception|\\(\\.\\.\\) failed|: null\\b).*"))
        .isEmpty();
  }
}
