package bindery.base;

import java.util.regex.Pattern;

/**
 * Describes a member of the Raft group by its name, address and voting role.
 *
 * @param name unique in the cluster; also its Raft peer id
 * @param address host and port of its Raft endpoint, an IPv6 host in brackets
 * @param isLearner whether it receives the log without voting
 */
public record Member(String name, String address, boolean isLearner) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /** The syntax of member names, for error messages. */
  public static final String NAME_WORDS = PlainName.WORDS + ", starting with a letter or digit";

  /** Returns whether the text is a valid member or cluster name. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** Creates a voting member. */
  public Member(String name, String address) {
    this(name, address, false);
  }
}
