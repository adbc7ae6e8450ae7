package bindery.wire;

/**
 * Represents an OPTION_STATUS_CODE: a status code and its message (RFC 8415 21.13).
 *
 * @param code the status code
 * @param text human-readable; may be empty
 */
public record Status(StatusCode code, String text) {
  /** Success without text, which is sent by omitting the option (RFC 5460 7.2). */
  public static final Status SUCCESS = new Status(StatusCode.SUCCESS, "");

  /** Returns true if the code is Success. */
  public boolean isSuccess() {
    return code.isSuccess();
  }

  @Override
  public String toString() {
    return text.isEmpty() ? code.toString() : code + ": " + text;
  }
}
