package bindery.dhcpd;

/**
 * Holds one token of a file of dhcpd: a word, a quoted string or a symbol.
 *
 * @param text the literal word, or the unescaped bytes of a string with one char per byte
 * @param line the line on which it starts, from 1
 */
record Token(Kind kind, String text, long line) {
  enum Kind {
    /** Text between whitespace and symbols: a name, number, date or address. */
    WORD,
    STRING,
    /** One of <code>{ } ; =</code>. */
    SYMBOL
  }

  boolean isSymbol(char symbol) {
    return kind == Kind.SYMBOL && text.charAt(0) == symbol;
  }

  /** Compares without regard to case, as dhcpd does. */
  boolean isWord(String word) {
    return kind == Kind.WORD && text.equalsIgnoreCase(word);
  }
}
