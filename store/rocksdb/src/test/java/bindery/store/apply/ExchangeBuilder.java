package bindery.store.apply;

import bindery.log.v1.Exchange;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import com.google.protobuf.ByteString;

/** Builds a log exchange for a test. Times are seconds after {@link ApplyFixture#START}. */
public final class ExchangeBuilder {
  public static final int PREFERRED = 500_000;
  public static final int VALID = 1_000_000;

  private final Exchange.Builder exchange = Exchange.newBuilder();
  private final long clt;

  private ExchangeBuilder(long clt) {
    this.clt = clt;
    exchange.setCltt(ApplyFixture.START + clt);
  }

  public static ExchangeBuilder of(Duid client, long clt) {
    ExchangeBuilder builder = new ExchangeBuilder(clt);
    builder.exchange.setClient(toByteString(client));
    return builder;
  }

  public static ExchangeBuilder withoutClient(long clt) {
    return new ExchangeBuilder(clt);
  }

  private static ByteString toByteString(Duid duid) {
    return ByteString.copyFrom(duid.octets().toArray());
  }

  private Lease.Builder lease(Lease.Operation operation, LeaseKey key) {
    return Lease.newBuilder()
        .setOperation(operation)
        .setKind(key.kind().code())
        .setAddress(ApplyFixture.toByteString(key.prefix().address()))
        .setPrefixLength(key.prefix().length())
        .setIaid(1)
        .setGranted(ApplyFixture.START + clt);
  }

  public ExchangeBuilder put(LeaseKey key) {
    return put(key, PREFERRED, VALID);
  }

  public ExchangeBuilder put(LeaseKey key, int preferred, int valid) {
    exchange.addLeases(lease(Lease.Operation.PUT, key).setPreferred(preferred).setValid(valid));
    return this;
  }

  public ExchangeBuilder end(LeaseKey key) {
    return end(key, Lease.EndReason.RELEASED);
  }

  public ExchangeBuilder end(LeaseKey key, Lease.EndReason reason) {
    exchange.addLeases(lease(Lease.Operation.END, key).setEndReason(reason));
    return this;
  }

  public ExchangeBuilder seen(LeaseKey key) {
    exchange.addLeases(lease(Lease.Operation.SEEN, key));
    return this;
  }

  public ExchangeBuilder copy() {
    exchange.setCopy(true);
    return this;
  }

  public ExchangeBuilder current() {
    exchange.setCurrent(true);
    return this;
  }

  public ExchangeBuilder reportConflicts() {
    exchange.setReportConflicts(true);
    return this;
  }

  /** Makes the first lease a correction of this version. */
  public ExchangeBuilder expectVersion(long version) {
    exchange.getLeasesBuilder(0).setExpectedVersion(version);
    return this;
  }

  /** Marks the reasons of the ends so far as assumed, as the Kea feeders do. */
  public ExchangeBuilder reasonAssumed() {
    exchange.getLeasesBuilderList().forEach(lease -> lease.setEndReasonAssumed(true));
    return this;
  }

  /** Sets the flags that the Kea feeders set. */
  public ExchangeBuilder fromKea() {
    exchange.setRelaysUnknown(true).setOneLeasePerAddress(true);
    return this;
  }

  public ExchangeBuilder register(LeaseKey key) {
    put(key).exchange.getLeasesBuilder(exchange.getLeasesCount() - 1).setRegistered(true);
    return this;
  }

  public ExchangeBuilder link(String name) {
    exchange.setLink(name);
    return this;
  }

  public ExchangeBuilder subnet(long id) {
    exchange.setSubnetId(id);
    return this;
  }

  public ExchangeBuilder linkAddress(String address) {
    exchange.setLinkAddress(ApplyFixture.toByteString(address));
    return this;
  }

  /** Marks the exchange as relayed, with placeholder relay data. */
  public ExchangeBuilder relayed(String data) {
    exchange.setRelayed(true).setRelayData(ByteString.copyFromUtf8("peer address 16o" + data));
    return this;
  }

  /** Marks the exchange as relayed by one relay with this interface-id and peer-address. */
  public ExchangeBuilder line(String interfaceId, String peer) {
    ByteString id = ByteString.copyFromUtf8(interfaceId);
    ByteString relayData =
        ApplyFixture.toByteString("2001:db8::1")
            .concat(ByteString.copyFrom(new byte[] {12, 0}))
            .concat(ApplyFixture.toByteString("2001:db8:1::1"))
            .concat(ApplyFixture.toByteString(peer))
            .concat(
                ByteString.copyFrom(new byte[] {0, OptionCode.INTERFACE_ID, 0, (byte) id.size()}))
            .concat(id);
    exchange.setRelayed(true).setRelayData(relayData);
    return this;
  }

  public ExchangeBuilder relay(Duid id) {
    exchange.addRelayIds(toByteString(id));
    return this;
  }

  public ExchangeBuilder remote(RemoteId id) {
    exchange.addRemoteIds(ByteString.copyFrom(id.octets().toArray()));
    return this;
  }

  public ExchangeBuilder options(String data) {
    exchange.setOptions(option(data));
    return this;
  }

  /** Encodes option 39 with this data. */
  public static ByteString option(String data) {
    ByteString bytes = ByteString.copyFromUtf8(data);
    byte[] head = {0, 39, 0, (byte) bytes.size()};
    return ByteString.copyFrom(head).concat(bytes);
  }

  public Exchange build() {
    return exchange.build();
  }

  public Item item() {
    return Item.newBuilder().setExchange(exchange).build();
  }
}
