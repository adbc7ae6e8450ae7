package bindery.query;

import bindery.model.OptionCode;
import java.util.BitSet;
import java.util.Collection;
import java.util.Set;

/**
 * Selects the options to return with each binding: those in the query's ORO, minus those that are
 * never returned (S-52, S-53). Immutable.
 */
public final class RequestedOptions {
  static final RequestedOptions NONE = new RequestedOptions(new BitSet(), false);

  private static final int IA_NA = 3;
  private static final int IA_TA = 4;
  private static final int IA_PD = 25;
  private static final int HEADER_SIZE = 4;

  /** Options added by relays, which are returned only inside relay data (T-11). */
  static final Set<Integer> RELAY_OPTIONS =
      Set.of(
          OptionCode.RELAY_MESSAGE,
          OptionCode.INTERFACE_ID,
          OptionCode.REMOTE_ID,
          OptionCode.SUBSCRIBER_ID,
          OptionCode.RELAY_ID,
          OptionCode.CLIENT_LINKLAYER_ADDRESS,
          OptionCode.RELAY_PORT);

  // Options that form the answer itself and must not appear twice.
  private static final Set<Integer> STRUCTURAL_OPTIONS =
      Set.of(
          OptionCode.CLIENT_ID,
          OptionCode.SERVER_ID,
          IA_NA,
          IA_TA,
          OptionCode.IA_ADDRESS,
          OptionCode.OPTION_REQUEST,
          OptionCode.STATUS_CODE,
          IA_PD,
          OptionCode.IA_PREFIX,
          OptionCode.LQ_QUERY,
          OptionCode.CLIENT_DATA,
          OptionCode.CLT_TIME,
          OptionCode.LQ_RELAY_DATA,
          OptionCode.LQ_CLIENT_LINK,
          OptionCode.LQ_BASE_TIME,
          OptionCode.LQ_START_TIME,
          OptionCode.LQ_END_TIME);

  private final BitSet codes;
  private final boolean wantsRelayData;

  private RequestedOptions(BitSet codes, boolean wantsRelayData) {
    this.codes = codes;
    this.wantsRelayData = wantsRelayData;
  }

  /**
   * Creates the selection.
   *
   * @param requested the codes of the ORO, in any order, repeats allowed
   * @param sensitive codes that are never returned
   */
  public static RequestedOptions of(Collection<Integer> requested, Set<Integer> sensitive) {
    BitSet codes = new BitSet();
    boolean wantsRelayData = false;
    for (int code : requested) {
      if (sensitive.contains(code)) {
        continue;
      }
      wantsRelayData |= code == OptionCode.LQ_RELAY_DATA;
      if (!RELAY_OPTIONS.contains(code) && !STRUCTURAL_OPTIONS.contains(code)) {
        codes.set(code);
      }
    }
    return codes.isEmpty() && !wantsRelayData ? NONE : new RequestedOptions(codes, wantsRelayData);
  }

  /** Returns true if OPTION_LQ_RELAY_DATA is sent with each binding that has it (S-56). */
  boolean wantsRelayData() {
    return wantsRelayData;
  }

  boolean wantsOptions() {
    return !codes.isEmpty();
  }

  /**
   * Removes the unselected options in place and returns the remaining size in bytes.
   *
   * @param options consecutive encoded options, from the start of the array
   */
  int filterInPlace(byte[] options, int size) {
    int kept = 0;
    int at = 0;
    while (at + HEADER_SIZE <= size) {
      int code = (options[at] & 0xff) << 8 | (options[at + 1] & 0xff);
      int optionSize = HEADER_SIZE + ((options[at + 2] & 0xff) << 8 | (options[at + 3] & 0xff));
      if (codes.get(code)) {
        System.arraycopy(options, at, options, kept, optionSize);
        kept += optionSize;
      }
      at += optionSize;
    }
    return kept;
  }
}
