package bindery.wire;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * Encodes the frames of one leasequery answer into the caller's page buffer (RFC 5460 5.2, 7.2).
 *
 * <pre>{@code
 * Answer := Reply(nothing found) | Reply(error status) | Reply(ClientData) Data* Done
 * Reply  := size(2) 0f xid(3) SERVERID CLIENTID [STATUS_CODE] [LQ_BASE_TIME] [CLIENT_DATA]
 * Data   := size(2) 11 xid(3) [LQ_BASE_TIME] CLIENT_DATA
 * Done   := size(2) 10 xid(3) [STATUS_CODE] [LQ_BASE_TIME]
 *
 * 0017 10 0a1b2c  000d 000f 000b 7368757474696e6720646f776e     a DONE: QueryTerminated(11),
 *                                                               "shutting down"
 * }</pre>
 *
 * <p>The frame headers are encoded once, so writing one is a single copy. To write a frame with
 * data, call {@link #beginReply} or {@link #beginData}, write the client-options at the returned
 * offset, then call {@link #end} to fill in the lengths.
 *
 * <p>A UDP REPLY is the same message without its size. Only a UDP REPLY has LQ_CLIENT_LINK (S-47),
 * and DATA never carries SERVERID, the requestor's CLIENTID or a status (S-38). Immutable and
 * thread-safe. A page that is too small causes an {@link IndexOutOfBoundsException}.
 */
public final class ReplyEncoder {
  /** The most octets of client-options that fit in a DATA without base-time. */
  public static final int DATA_ROOM_MAX =
      Frame.MESSAGE_SIZE_MAX - Frame.HEADER_SIZE - Frame.OPTION_HEADER_SIZE;

  /** The longest status text in UTF-8 octets; longer text is truncated. */
  public static final int STATUS_TEXT_SIZE_MAX = 512;

  /** The largest frame without client data, which includes every frame with a status. */
  public static final int STATUS_FRAME_SIZE_MAX =
      Frame.PREFIX_SIZE
          + Frame.HEADER_SIZE
          + 2 * (Frame.OPTION_HEADER_SIZE + Duid.SIZE_MAX)
          + (Frame.OPTION_HEADER_SIZE + 2 + STATUS_TEXT_SIZE_MAX)
          + (Frame.OPTION_HEADER_SIZE + 4);

  /** The most octets that precede the client-options in a DATA frame. */
  public static final int HEAD_SIZE_MAX =
      Frame.PREFIX_SIZE + Frame.HEADER_SIZE + 2 * Frame.OPTION_HEADER_SIZE + 4;

  /** The most octets that {@link #writeClient} writes. */
  public static final int CLIENT_SIZE_MAX = Frame.OPTION_HEADER_SIZE + Duid.SIZE_MAX + 8;

  /** The most octets that {@link #writeEnded} writes. */
  public static final int ENDED_SIZE_MAX = Frame.OPTION_HEADER_SIZE + 25;

  private static final int ENDED_ADDRESS_SIZE = 24;
  private static final int ENDED_PREFIX_SIZE = 25;
  private static final int FRAME_HEAD_SIZE = Frame.PREFIX_SIZE + Frame.HEADER_SIZE;

  private final byte[] ids;
  private final byte[] baseTime;
  private final byte[] replyHead;
  private final byte[] dataHead;
  private final int transactionId;

  /**
   * Creates the encoder for one answer.
   *
   * @param serverId sent in the REPLY
   * @param requestor the query's CLIENTID, returned in the REPLY
   * @param transactionId the query's, 0..0xffffff
   * @param baseTime if present, sent in every frame (S-72); seconds since 2000, 0..4294967295
   * @throws IllegalArgumentException if a number is out of range
   */
  public ReplyEncoder(Duid serverId, Duid requestor, int transactionId, OptionalLong baseTime) {
    if (transactionId < 0 || transactionId > LeaseQuery.TRANSACTION_ID_MAX) {
      throw new IllegalArgumentException(
          "invalid transaction-id " + transactionId + " (expected 0..16777215)");
    }
    this.transactionId = transactionId;
    this.ids = new byte[2 * Frame.OPTION_HEADER_SIZE + size(serverId) + size(requestor)];
    int clientIdAt = putDuid(ids, 0, OptionCode.SERVER_ID, serverId);
    putDuid(ids, clientIdAt, OptionCode.CLIENT_ID, requestor);
    this.baseTime = baseTime.isPresent() ? baseTimeOption(baseTime.getAsLong()) : new byte[0];
    this.replyHead = dataFrameHead(MessageType.LEASEQUERY_REPLY, ids);
    this.dataHead = dataFrameHead(MessageType.LEASEQUERY_DATA, new byte[0]);
  }

  private byte[] dataFrameHead(MessageType type, byte[] fixedOptions) {
    byte[] head =
        new byte
            [FRAME_HEAD_SIZE + fixedOptions.length + baseTime.length + Frame.OPTION_HEADER_SIZE];
    int at = putHeader(head, 0, type, transactionId);
    at = put(head, at, fixedOptions);
    at = put(head, at, baseTime);
    putUint16(head, at, OptionCode.CLIENT_DATA);
    return head;
  }

  private static byte[] baseTimeOption(long time) {
    if (time < 0 || time > 0xffff_ffffL) {
      throw new IllegalArgumentException(
          "invalid base-time " + time + " (expected 0..4294967295 seconds since 2000)");
    }
    byte[] option = new byte[Frame.OPTION_HEADER_SIZE + 4];
    putUint16(option, 0, OptionCode.LQ_BASE_TIME);
    putUint16(option, 2, 4);
    putUint16(option, 4, (int) (time >>> 16));
    putUint16(option, 6, (int) time & 0xffff);
    return option;
  }

  /** Returns the most octets of client-options that fit in the REPLY. */
  public int replyRoom() {
    return Frame.MESSAGE_SIZE_MAX - (replyHead.length - Frame.PREFIX_SIZE);
  }

  /** Returns the most octets of client-options that fit in a DATA. */
  public int dataRoom() {
    return Frame.MESSAGE_SIZE_MAX - (dataHead.length - Frame.PREFIX_SIZE);
  }

  /** Returns the octets that precede the client-options in a REPLY frame. */
  public int replyHeadSize() {
    return replyHead.length;
  }

  /** Returns the octets that precede the client-options in a DATA frame. */
  public int dataHeadSize() {
    return dataHead.length;
  }

  /**
   * Starts a REPLY with client data at {@code frameStart}.
   *
   * @return the offset for the client-options
   */
  public int beginReply(byte[] page, int frameStart) {
    return put(page, frameStart, replyHead);
  }

  /**
   * Starts a DATA at {@code frameStart}.
   *
   * @return the offset for the client-options
   */
  public int beginData(byte[] page, int frameStart) {
    return put(page, frameStart, dataHead);
  }

  /**
   * Fills in the lengths of the REPLY or DATA that starts at {@code frameStart}.
   *
   * @param frameEnd the offset after the last client-option
   * @throws IllegalArgumentException if the client-options are empty or too large; this is a bug in
   *     the caller, and the frame must not be sent
   */
  public void end(byte[] page, int frameStart, int frameEnd) {
    boolean isReply =
        page[frameStart + Frame.PREFIX_SIZE] == (byte) MessageType.LEASEQUERY_REPLY.code();
    int optionsAt = frameStart + (isReply ? replyHead.length : dataHead.length);
    int size = frameEnd - optionsAt;
    int room = isReply ? replyRoom() : dataRoom();
    if (size <= 0 || size > room) {
      throw new IllegalArgumentException(
          "invalid size of client-options in one message: "
              + size
              + " (expected 1.."
              + room
              + " octets)");
    }
    putUint16(page, frameStart, frameEnd - frameStart - Frame.PREFIX_SIZE);
    putUint16(page, optionsAt - 2, size);
  }

  /**
   * Writes the REPLY for an empty result. It has no status, and no DONE may follow (S-42, S-43).
   *
   * @return the offset after the frame
   */
  public int writeNothingFound(byte[] page, int frameStart) {
    return writeReply(page, frameStart, Status.SUCCESS);
  }

  /**
   * Writes the REPLY of a query that fails before any data (S-44).
   *
   * @param status not Success
   * @return the offset after the frame
   */
  public int writeRefusal(byte[] page, int frameStart, Status status) {
    checkError(status);
    return writeReply(page, frameStart, status);
  }

  /**
   * Writes a REPLY that lists a client's links instead of its data; for UDP only (RFC 5007 4.1.2.5,
   * U-05).
   *
   * @param links one address per link, at most 4,000
   * @return the offset after the frame
   */
  public int writeClientLinks(byte[] page, int frameStart, List<Ipv6Address> links) {
    int at = putHeader(page, frameStart, MessageType.LEASEQUERY_REPLY, transactionId);
    at = put(page, at, ids);
    putUint16(page, at, OptionCode.LQ_CLIENT_LINK);
    putUint16(page, at + 2, links.size() * Ipv6Address.SIZE);
    at += Frame.OPTION_HEADER_SIZE;
    for (Ipv6Address link : links) {
      at = link.copyTo(page, at);
    }
    return finishFrame(page, frameStart, at);
  }

  private int writeReply(byte[] page, int frameStart, Status status) {
    int at = putHeader(page, frameStart, MessageType.LEASEQUERY_REPLY, transactionId);
    at = put(page, at, ids);
    at = putStatus(page, at, status);
    at = put(page, at, baseTime);
    return finishFrame(page, frameStart, at);
  }

  /**
   * Writes a DATA without a client, for active leasequery only: a heartbeat, CatchUpComplete or
   * DataMissing (RFC 7653 8.4).
   *
   * @return the offset after the frame
   */
  public int writeNotice(byte[] page, int frameStart, Status status) {
    int at = putHeader(page, frameStart, MessageType.LEASEQUERY_DATA, transactionId);
    at = putStatus(page, at, status);
    at = put(page, at, baseTime);
    return finishFrame(page, frameStart, at);
  }

  /**
   * Writes the CLIENTID and CLT_TIME options of a client that has no stored binding.
   *
   * @param cltAge seconds, 0..4294967295
   * @return the offset after the options
   */
  public static int writeClient(byte[] page, int optionsAt, Duid client, long cltAge) {
    int at = putDuid(page, optionsAt, OptionCode.CLIENT_ID, client);
    putUint16(page, at, OptionCode.CLT_TIME);
    putUint16(page, at + 2, 4);
    putUint16(page, at + 4, (int) (cltAge >>> 16));
    putUint16(page, at + 6, (int) cltAge & 0xffff);
    return at + 8;
  }

  /**
   * Writes an ended lease as an IAADDR or IAPREFIX option with both lifetimes 0.
   *
   * @return the offset after the option
   */
  public static int writeEnded(byte[] page, int at, LeaseKey lease) {
    boolean isAddress = lease.kind() == LeaseKey.Kind.ADDRESS;
    putUint16(page, at, isAddress ? OptionCode.IA_ADDRESS : OptionCode.IA_PREFIX);
    putUint16(page, at + 2, isAddress ? ENDED_ADDRESS_SIZE : ENDED_PREFIX_SIZE);
    int data = at + Frame.OPTION_HEADER_SIZE;
    if (isAddress) {
      int lifetimes = lease.prefix().address().copyTo(page, data);
      Arrays.fill(page, lifetimes, lifetimes + 8, (byte) 0);
      return lifetimes + 8;
    }
    Arrays.fill(page, data, data + 8, (byte) 0);
    page[data + 8] = (byte) lease.prefix().length();
    return lease.prefix().address().copyTo(page, data + 9);
  }

  /**
   * Writes the DONE of a complete answer (S-39, S-41).
   *
   * @return the offset after the frame
   */
  public int writeDone(byte[] page, int frameStart) {
    return writeDone(page, frameStart, Status.SUCCESS);
  }

  /**
   * Writes the DONE of an answer that fails after its REPLY (S-45).
   *
   * @param status not Success
   * @return the offset after the frame
   */
  public int writeFailedDone(byte[] page, int frameStart, Status status) {
    checkError(status);
    return writeDone(page, frameStart, status);
  }

  private int writeDone(byte[] page, int frameStart, Status status) {
    int at = putHeader(page, frameStart, MessageType.LEASEQUERY_DONE, transactionId);
    at = putStatus(page, at, status);
    at = put(page, at, baseTime);
    return finishFrame(page, frameStart, at);
  }

  /**
   * Writes the REPLY that accepts a STARTTLS; it has no status (RFC 7653 9.1).
   *
   * @return the offset after the frame
   */
  public static int writeTlsAgreement(
      byte[] page, int frameStart, Duid serverId, int transactionId) {
    int at = putHeader(page, frameStart, MessageType.REPLY, transactionId);
    at = putDuid(page, at, OptionCode.SERVER_ID, serverId);
    return finishFrame(page, frameStart, at);
  }

  /**
   * Writes the REPLY that refuses a STARTTLS with TLSConnectionRefused. It has a SERVERID but no
   * CLIENTID, because none was received (RFC 7653 9.1, V-20).
   *
   * @return the offset after the frame
   */
  public static int writeTlsRefusal(
      byte[] page, int frameStart, Duid serverId, int transactionId, String text) {
    int at = putHeader(page, frameStart, MessageType.REPLY, transactionId);
    at = putDuid(page, at, OptionCode.SERVER_ID, serverId);
    at = putStatus(page, at, new Status(StatusCode.TLS_CONNECTION_REFUSED, text));
    return finishFrame(page, frameStart, at);
  }

  private static void checkError(Status status) {
    if (status.isSuccess()) {
      throw new IllegalArgumentException(
          "cannot report a failure with status " + status + " (expected an error status)");
    }
  }

  private static int finishFrame(byte[] page, int frameStart, int frameEnd) {
    putUint16(page, frameStart, frameEnd - frameStart - Frame.PREFIX_SIZE);
    return frameEnd;
  }

  private static int size(Duid duid) {
    return duid.octets().size();
  }

  private static int putHeader(byte[] page, int frameStart, MessageType type, int transactionId) {
    page[frameStart + 2] = (byte) type.code();
    page[frameStart + 3] = (byte) (transactionId >>> 16);
    putUint16(page, frameStart + 4, transactionId & 0xffff);
    return frameStart + FRAME_HEAD_SIZE;
  }

  private static int putDuid(byte[] page, int at, int code, Duid duid) {
    putUint16(page, at, code);
    putUint16(page, at + 2, size(duid));
    return duid.octets().copyTo(page, at + Frame.OPTION_HEADER_SIZE);
  }

  /** Writes nothing for Success, which a missing option implies (T-02, T-03). */
  private static int putStatus(byte[] page, int at, Status status) {
    if (status.isSuccess()) {
      return at;
    }
    byte[] text = status.text().getBytes(StandardCharsets.UTF_8);
    int textSize = truncatedLength(text);
    putUint16(page, at, OptionCode.STATUS_CODE);
    putUint16(page, at + 2, 2 + textSize);
    putUint16(page, at + 4, status.code().code());
    System.arraycopy(text, 0, page, at + 6, textSize);
    return at + 6 + textSize;
  }

  /** Returns the truncated length, without splitting a UTF-8 character. */
  private static int truncatedLength(byte[] text) {
    if (text.length <= STATUS_TEXT_SIZE_MAX) {
      return text.length;
    }
    int size = STATUS_TEXT_SIZE_MAX;
    while ((text[size] & 0xc0) == 0x80) {
      size--;
    }
    return size;
  }

  private static int put(byte[] page, int at, byte[] octets) {
    System.arraycopy(octets, 0, page, at, octets.length);
    return at + octets.length;
  }

  private static void putUint16(byte[] page, int at, int value) {
    page[at] = (byte) (value >>> 8);
    page[at + 1] = (byte) value;
  }
}
