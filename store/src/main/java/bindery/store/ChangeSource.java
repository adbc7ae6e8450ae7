package bindery.store;

import java.time.Duration;

/** Tells listeners of each entry that is applied. Any thread. */
public interface ChangeSource {
  /**
   * How long cluster time may stand still: while a majority is there, an entry moves it on each 5 s
   * at every node.
   */
  Duration STANDSTILL_MAX = Duration.ofSeconds(15);

  /** The reason that ends a subscription after {@link #STANDSTILL_MAX}. */
  String STANDSTILL_REASON = "this node applies no changes: it reaches no majority, or is stalled";

  /** Has a listener told of each entry that is applied after the call. */
  void follow(ChangeListener listener);

  /** Has it told of no further one. */
  void unfollow(ChangeListener listener);
}
