package bindery.store.apply.story;

import bindery.log.v1.Exchange;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.log.v1.Lease.EndReason;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Builds the exchange for a line such as {@code grant alice 3fff:a::/56, clt 09:40, copy}. */
final class StoryUpdate {
  private static final int VALID_SECONDS = 3_600;

  private final Exchange.Builder exchange;
  private final Lease.Builder lease;
  private boolean isCorrection;

  /**
   * Parses an update.
   *
   * @param client null if the exchange names none
   * @param serverTime the CLT, unless an option gives another
   */
  StoryUpdate(
      String verb, @Nullable Duid client, String address, List<String> options, long serverTime) {
    LeaseKey key =
        address.contains("/") ? StoreSamples.prefix(address) : StoreSamples.address(address);
    ExchangeBuilder builder =
        client == null
            ? ExchangeBuilder.withoutClient(serverTime)
            : ExchangeBuilder.of(client, serverTime);
    exchange = withLease(builder, verb, key).fromKea().item().getExchange().toBuilder();
    lease = exchange.getLeasesBuilder(0);
    options.forEach(this::applyOption);
  }

  private static ExchangeBuilder withLease(ExchangeBuilder builder, String verb, LeaseKey key) {
    return switch (verb) {
      case "grant" -> builder.put(key, VALID_SECONDS, VALID_SECONDS);
      case "release" -> builder.end(key, EndReason.RELEASED);
      case "decline" -> builder.end(key, EndReason.DECLINED);
      case "expire" -> builder.end(key, EndReason.EXPIRED);
      case "delete" -> builder.end(key, EndReason.REMOVED);
      case "see" -> builder.seen(key);
      default ->
          throw new IllegalArgumentException(
              "unknown update '%s' (expected grant, release, decline, expire, delete or see)"
                  .formatted(verb));
    };
  }

  private void applyOption(String option) {
    String value = option.substring(option.indexOf(' ') + 1);
    switch (option.replaceFirst(" \\S+$", " _")) {
      case "clt _" -> {
        exchange.setCltt(unixTime(value));
        lease.setGranted(unixTime(value));
      }
      case "granted _" -> lease.setGranted(unixTime(value));
      case "valid _" -> {
        int seconds = Math.toIntExact(StoryTimes.parseDuration(value));
        lease.setPreferred(seconds).setValid(seconds);
      }
      case "ended _" -> lease.setEndedAt(unixTime(value));
      case "iaid _" -> lease.setIaid(Integer.parseInt(value));
      case "copy" -> exchange.setCopy(true);
      case "current" -> exchange.setCurrent(true);
      case "assumed" -> lease.setEndReasonAssumed(true);
      case "correction" -> {
        isCorrection = true;
        lease.setExpectedVersion(0);
      }
      case "outdated-correction" -> lease.setExpectedVersion(0); // no stored version is 0
      default ->
          throw new IllegalArgumentException(
              ("unknown option '%s' (expected clt, granted, valid, ended, iaid, copy, current,"
                      + " assumed, correction or outdated-correction)")
                  .formatted(option));
    }
  }

  private static long unixTime(String text) {
    return ApplyFixture.START + StoryTimes.parseTime(text);
  }

  /** Returns the item. For a correction, it asks which version the item competes with. */
  Item toItem(ToLongFunction<Item> storedVersion) {
    if (isCorrection) {
      lease.setExpectedVersion(storedVersion.applyAsLong(build()));
    }
    return build();
  }

  private Item build() {
    return Item.newBuilder().setExchange(exchange).build();
  }
}
