package bindery.model;

import java.util.HexFormat;

/** Decodes hexadecimal digits with one table lookup each. */
final class HexDigits {
  private static final byte[] VALUES = new byte[128];

  static {
    for (int c = 0; c < VALUES.length; c++) {
      VALUES[c] = (byte) (HexFormat.isHexDigit(c) ? HexFormat.fromHexDigit(c) : -1);
    }
  }

  private HexDigits() {}

  /** Returns 0..15, or -1 if the character is not an ASCII hexadecimal digit. */
  static int value(char c) {
    return c < VALUES.length ? VALUES[c] : -1;
  }
}
