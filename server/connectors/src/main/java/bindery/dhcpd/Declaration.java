package bindery.dhcpd;

import bindery.dhcpd.DhcpdTokenizer.UnterminatedStringException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Holds the tokens of one top-level declaration of a dhcpd lease file, up to its semicolon or
 * closing brace.
 *
 * @param tokens without the terminator; the first is the name
 * @param firstLine starting at 1
 */
record Declaration(List<Token> tokens, long firstLine, long lastLine, State state) {
  /** A client with 4,096 leases, the limit for a binding, needs about 60,000. */
  static final int TOKENS_MAX = 100_000;

  enum State {
    COMPLETE,
    /** It has more than {@value #TOKENS_MAX} tokens; only the first ones were kept. */
    TOO_LONG,
    /** The next IA declaration began before the terminator. */
    UNTERMINATED,
    /** The file ended before the terminator; dhcpd may still be writing. */
    UNFINISHED
  }

  /** Returns the next declaration, or null at the end of the file. */
  static @Nullable Declaration read(DhcpdTokenizer tokenizer) throws IOException {
    List<Token> tokens = new ArrayList<>();
    long firstLine = tokenizer.line();
    try {
      Token token = tokenizer.next();
      if (token == null) {
        return null;
      }
      firstLine = token.line();
      int depth = 0;
      State state = State.COMPLETE;
      while (token != null) {
        depth += token.isSymbol('{') ? 1 : token.isSymbol('}') ? -1 : 0;
        if (depth <= 0 && (token.isSymbol(';') || token.isSymbol('}'))) {
          return new Declaration(tokens, firstLine, token.line(), state);
        }
        if (tokens.size() < TOKENS_MAX) {
          tokens.add(token);
        } else {
          state = State.TOO_LONG;
        }
        if (tokenizer.isAtNextIa()) {
          return new Declaration(tokens, firstLine, token.line(), State.UNTERMINATED);
        }
        token = tokenizer.next();
      }
    } catch (UnterminatedStringException e) {
      // The file ends within a string, which is the same as ending between two tokens.
    }
    return new Declaration(tokens, firstLine, tokenizer.line(), State.UNFINISHED);
  }

  /** Returns the name in lower case; empty if there is none. */
  String name() {
    return tokens.isEmpty() ? "" : tokens.get(0).text().toLowerCase(Locale.ROOT);
  }

  /** Returns whether the file has zero bytes here, which can join two declarations into one. */
  boolean hasZeros() {
    for (Token token : tokens) {
      if (token.kind() == Token.Kind.WORD && token.text().indexOf(0) >= 0) {
        return true;
      }
    }
    return false;
  }

  boolean has(String word) {
    return tokens.stream().anyMatch(token -> token.isWord(word));
  }
}
