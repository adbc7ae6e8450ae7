package bindery.dhcpd;

import bindery.dhcpd.Tokens.UnfinishedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Holds one declaration of the lease file: a name and its arguments, up to the semicolon or the
 * closing brace.
 *
 * @param tokens without the terminator; the name is the first
 * @param firstLine from 1
 * @param lastLine from 1
 */
record Declaration(List<Token> tokens, long firstLine, long lastLine, State state) {
  /** A client with 4,096 leases, the most that a binding may have, has some 60,000. */
  static final int TOKENS_MAX = 100_000;

  /** How a declaration ended. */
  enum State {
    /** It ended with its terminator. */
    COMPLETE,
    /** It has more than {@value #TOKENS_MAX} tokens; only the first ones were kept. */
    TOO_LONG,
    /** The next IA declaration began before the terminator. */
    UNTERMINATED,
    /** The file ended before the terminator; dhcpd may still be writing. */
    UNFINISHED
  }

  /**
   * Reads the next declaration.
   *
   * @return null at the end of the file
   */
  static @Nullable Declaration read(Tokens from) throws IOException {
    List<Token> tokens = new ArrayList<>();
    long firstLine = from.line();
    try {
      Token token = from.next();
      if (token == null) {
        return null;
      }
      firstLine = token.line();
      int depth = 0;
      State state = State.COMPLETE;
      while (token != null) {
        depth += token.isSign('{') ? 1 : token.isSign('}') ? -1 : 0;
        if (depth <= 0 && (token.isSign(';') || token.isSign('}'))) {
          return new Declaration(tokens, firstLine, token.line(), state);
        }
        if (tokens.size() < TOKENS_MAX) {
          tokens.add(token);
        } else {
          state = State.TOO_LONG;
        }
        if (from.isAtNextIa()) {
          return new Declaration(tokens, firstLine, token.line(), State.UNTERMINATED);
        }
        token = from.next();
      }
    } catch (UnfinishedException e) {
      // The file ends within a string, which is the same as ending between two tokens.
    }
    return new Declaration(tokens, firstLine, from.line(), State.UNFINISHED);
  }

  /** Returns the name in lower case; empty if there is none. */
  String name() {
    return tokens.isEmpty() ? "" : tokens.get(0).text().toLowerCase(Locale.ROOT);
  }

  /** Returns whether the declaration contains that word. */
  boolean has(String word) {
    return tokens.stream().anyMatch(token -> token.isWord(word));
  }
}
