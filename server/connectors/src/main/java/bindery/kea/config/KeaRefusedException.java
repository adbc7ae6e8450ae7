package bindery.kea.config;

import java.io.IOException;

/** Reports an error result from Kea, with the server and the command. */
public final class KeaRefusedException extends IOException {
  // Kea's result codes for an unknown command and for one that this peer may not send.
  private static final int UNSUPPORTED = 2;
  private static final int FORBIDDEN = 403;

  private final int result;

  public KeaRefusedException(int result, String message) {
    super(message);
    this.result = result;
  }

  public KeaRefusedException(String message) {
    this(-1, message);
  }

  public boolean isPermanent() {
    return result == UNSUPPORTED || result == FORBIDDEN;
  }
}
