package bindery.feed;

import static bindery.store.BindingStore.LEVEL_SUPPORTED;

import bindery.feed.item.ItemMapper;
import bindery.feed.item.ItemMapper.MappedItem;
import bindery.log.v1.Apply;
import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.model.UpdateLimits;
import bindery.raft.Replica;
import bindery.store.BindingStore;
import bindery.store.model.EntryLimits;
import bindery.store.rocks.StoreOptions;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Applies the largest entries that the feed accepts to a store, as a child process, and prints how
 * many items were accepted. It grows bindings to their limits with maximal exchanges, then applies
 * small entries that touch as many of those bindings as possible.
 */
final class LargestEntriesProcess {
  private static final int CLIENTS = 24;
  private static final int OPTION_BYTES_MAX = 251;
  private static final long CLTT = 1_764_000_000L;

  private final Random random;
  private final BindingStore store;
  private long index;
  private long session;
  private long sequence;
  private int accepted;
  private int rejected;

  private LargestEntriesProcess(long seed, BindingStore store) {
    random = new Random(seed);
    this.store = store;
  }

  public static void main(String[] arguments) {
    StoreOptions options = new StoreOptions(8L << 20, 16L << 20);
    try (BindingStore store = BindingStore.open(Path.of(arguments[0]), options)) {
      LargestEntriesProcess run = new LargestEntriesProcess(Long.parseLong(arguments[1]), store);
      run.openSession();
      run.growBindings();
      run.touchManyBindings();
      System.out.println("accepted " + run.accepted + " rejected " + run.rejected);
    }
  }

  private Result apply(Command.Builder command) {
    command.setProposedAtMillis(1_000 * (CLTT + 1_000));
    if (command.build().getSerializedSize() > Replica.COMMAND_BYTES_MAX) {
      throw new IllegalStateException("a command that nobody would propose");
    }
    return store.apply(1, ++index, command.build());
  }

  private void openSession() {
    apply(Command.newBuilder().setSetCluster(SetCluster.newBuilder().setLevel(LEVEL_SUPPORTED)));
    OpenSession.Builder open = OpenSession.newBuilder().setSource("kea").setFeeder("a").setEpoch(1);
    session = apply(Command.newBuilder().setOpenSession(open)).getOpen().getSession();
  }

  private void feed(List<Item> items) {
    Group.Builder group =
        Group.newBuilder()
            .setSource("kea")
            .setFeeder("a")
            .setSession(session)
            .setFirstSequence(sequence + 1)
            .addAllItems(items);
    Result result = apply(Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)));
    int refused =
        (int)
            result.getApply().getGroups(0).getItemsList().stream()
                .filter(item -> item.getReason() != 0)
                .count();
    rejected += refused;
    accepted += items.size() - refused;
    sequence += items.size();
  }

  /** Applies one maximal exchange per entry until the bindings reach their limit. */
  private void growBindings() {
    for (int round = 0; round < 4; round++) {
      for (int client = 0; client < CLIENTS; client++) {
        feed(List.of(largest(client, round)));
      }
    }
  }

  /** Returns the largest exchange of a random shape that the feed accepts, with new leases. */
  private Item largest(int client, int round) {
    int ids = random.nextInt(EntryLimits.IDS_MAX + 1);
    Exchange.Builder exchange =
        Exchange.newBuilder()
            .setClient(duid(client, 130))
            .setCltt(CLTT + round)
            .setOptions(option(39, random.nextInt(16_000)))
            .addRelays(relay(ids));
    int optionBytes = random.nextBoolean() ? random.nextInt(OPTION_BYTES_MAX) : 0;
    int leases = random.nextInt(UpdateLimits.LEASES_MAX) + 1;
    for (int i = 0; i < leases; i++) {
      exchange.addLeases(put(client, round * UpdateLimits.LEASES_MAX + i, optionBytes));
    }
    MappedItem mapped = map(exchange);
    while (mapped.isRejected()) {
      exchange = exchange.clone().clearLeases().addAllLeases(half(exchange.getLeasesList()));
      mapped = map(exchange);
    }
    return mapped.item();
  }

  private static List<LeaseUpdate> half(List<LeaseUpdate> leases) {
    if (leases.size() < 2) {
      throw new IllegalStateException("not even one lease is accepted");
    }
    return leases.subList(0, leases.size() / 2);
  }

  private static MappedItem map(Exchange.Builder exchange) {
    return ItemMapper.map(bindery.v1.Item.newBuilder().setExchange(exchange).build());
  }

  /** Applies entries of many small exchanges, and one that takes over leases of every client. */
  private void touchManyBindings() {
    for (int round = 0; round < 2; round++) {
      List<Item> items = new ArrayList<>();
      for (int i = 0; i < 400; i++) {
        int client = i % CLIENTS;
        items.add(
            map(Exchange.newBuilder()
                    .setClient(duid(client, 130))
                    .setCltt(CLTT + 10 + i)
                    .addRelays(relay(i % 60 == 0 ? EntryLimits.IDS_MAX / 8 : 0))
                    .addLeases(put(client, i % 7, 0)))
                .item());
      }
      feed(items);
    }
    Exchange.Builder takeover = Exchange.newBuilder().setClient(duid(99, 130)).setCltt(CLTT + 900);
    Exchange.Builder declines = Exchange.newBuilder().setCltt(CLTT + 901);
    for (int client = 0; client < CLIENTS; client++) {
      takeover.addLeases(put(client, 0, 0));
      declines.addLeases(
          put(client, 1, 0)
              .setOperation(Operation.END)
              .setEndReason(EndReason.DECLINED)
              .clearPreferred()
              .clearValid());
    }
    feed(List.of(map(takeover).item(), map(declines).item()));
  }

  private static LeaseUpdate.Builder put(int client, int number, int optionBytes) {
    byte[] address =
        ByteBuffer.allocate(16).putInt(0x20010db8).putInt(client).putLong(number + 1).array();
    return FeedItems.put("::1")
        .setAddress(ByteString.copyFrom(address))
        .setOptions(optionBytes < 4 ? ByteString.EMPTY : option(39, optionBytes - 4));
  }

  private static RelayHop relay(int ids) {
    ByteString options = ByteString.EMPTY;
    for (int i = 0; i < ids; i++) {
      options = options.concat(header(53, 130)).concat(duid(1_000 + i, 130));
      options = options.concat(header(37, 1_024)).concat(duid(1_000 + i, 1_024));
    }
    return RelayHop.newBuilder()
        .setLinkAddress(FeedItems.address("2001:db8::1"))
        .setPeerAddress(FeedItems.address("fe80::1"))
        .setOptions(options)
        .build();
  }

  private static ByteString option(int code, int size) {
    return header(code, size).concat(FeedItems.zeros(size));
  }

  private static ByteString header(int code, int size) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(4).putShort((short) code).putShort((short) size).array());
  }

  private static ByteString duid(int number, int size) {
    return FeedItems.client(number).concat(FeedItems.zeros(size - 10));
  }
}
