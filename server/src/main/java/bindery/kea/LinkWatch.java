package bindery.kea;

import bindery.api.ApiException;
import bindery.file.Sha256;
import bindery.model.Backoff;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the links of a Kea configuration in step: imports them when its content has changed. One
 * that cannot be read is told of and tried again when it changes, or after a while. So is a link
 * that the cluster refuses, each time after twice as long. What cannot be taken of a configuration
 * is told of once, and the rest is imported. One thread.
 */
public final class LinkWatch {
  private static final Logger LOG = LoggerFactory.getLogger(LinkWatch.class);
  private static final Duration AGAIN = Duration.ofMinutes(1);
  private static final Duration AGAIN_MAX = Duration.ofHours(1);
  private static final int LEFT_OUT_TOLD_MAX = 10;

  private final ConfigOrigin origin;
  private final String source;
  private final LinkImport links;
  private final Consumer<String> teller;
  private final LongSupplier nanoClock;
  private String mark = ""; // of what was looked into
  private String applied = ""; // of the content that was dealt with
  private byte @Nullable [] unimported; // what was read while the cluster could not be asked
  private String toldFault = "";
  private boolean isRefusalTold;
  private Set<String> refused = Set.of(); // names of links
  private List<String> leftOut = List.of();
  private long faultNanos;
  private Duration untilAgain = AGAIN; // from then on
  private volatile boolean isToBePutAgain;

  /**
   * Of that configuration.
   *
   * @param teller told, in a line, of what was imported
   */
  public LinkWatch(
      ConfigOrigin origin,
      String source,
      LinkImport links,
      Consumer<String> teller,
      LongSupplier nanoClock) {
    this.origin = origin;
    this.source = source;
    this.links = links;
    this.teller = teller;
    this.nanoClock = nanoClock;
  }

  /** The links are to be put again, whether the configuration changed or not. Any thread. */
  public void again() {
    isToBePutAgain = true;
  }

  /** Whether the links are to be put again, and nobody has looked since. Any thread. */
  public boolean isToBePutAgain() {
    return isToBePutAgain;
  }

  /**
   * Looks whether the configuration has changed, and imports it if so.
   *
   * @return false if the cluster could not be asked, or there is no Kea to feed for, so that it is
   *     to be tried again soon
   */
  public boolean look() throws InterruptedException {
    boolean isAgain =
        !(toldFault.isEmpty() && refused.isEmpty())
            && nanoClock.getAsLong() - faultNanos >= untilAgain.toNanos();
    if (isToBePutAgain) {
      isToBePutAgain = false;
      mark = "";
      applied = "";
    }
    byte[] octets;
    try {
      String now = origin.mark();
      byte[] kept = unimported;
      unimported = null;
      if (kept != null && now.equals(mark)) {
        octets = kept;
      } else if (now.equals(mark) && !isAgain) {
        return true;
      } else {
        mark = now; // before the content is read, so that a change meanwhile is seen
        octets = origin.read();
      }
    } catch (KeaRefusedException e) {
      refused(String.valueOf(e.getMessage()));
      return true;
    } catch (ConnectException e) {
      LOG.debug("links are not known yet: {}", e.getMessage());
      mark = "";
      return false;
    } catch (NoSuchFileException e) {
      fault(origin.name() + ": no such file (expected Kea's configuration)", "");
      return true;
    } catch (FileSystemException e) {
      fault(e.toString(), "");
      return true;
    } catch (KeaFormatException | IOException e) {
      fault(String.valueOf(e.getMessage()), "");
      return true;
    }
    String content = hash(octets);
    if (content.equals(applied) && !isAgain) {
      return true;
    }
    try {
      KeaLinks read = KeaConfigReader.read(octets, origin.name(), source);
      LinkImport.Outcome outcome = links.apply(read.links(), source);
      leftOut(read);
      boolean isAsBefore = linksRefused(outcome.refused());
      if (!outcome.isChange() && toldFault.isEmpty() && isAsBefore) {
        LOG.debug("links of {} are in step", origin.name());
      } else {
        teller.accept("links of " + origin.name() + ": " + outcome.text());
      }
      applied = content;
      toldFault = "";
      isRefusalTold = false;
      return true;
    } catch (KeaFormatException e) {
      fault(String.valueOf(e.getMessage()), content);
      return true;
    } catch (ApiException e) {
      LOG.debug("links of {} are not imported yet: {}", origin.name(), e.getMessage());
      if (e.isUnauthenticated()) {
        // Like an unreachable cluster: after the renewal, the links must go in before the leases.
        fault(String.valueOf(e.getMessage()), "");
      } else if (e.kind() == ApiException.Kind.REFUSED) {
        // Another import may have been faster; the next look works the puts out anew.
        fault(String.valueOf(e.getMessage()), "");
        return true;
      }
      unimported = octets; // Kea need not be asked again for it
      return false;
    }
  }

  // No fault: who configured Kea so has links from elsewhere, or is told once how to have them.
  private void refused(String text) {
    if (!isRefusalTold) {
      LOG.warn("event=links_not_told {}; the leases are fed all the same", text);
    }
    isRefusalTold = true;
    faultNanos = nanoClock.getAsLong();
  }

  /**
   * Tells each once; an operator who puts such a link need not wait for the next try.
   *
   * @return whether they are those of the last time
   */
  private boolean linksRefused(List<LinkImport.Refusal> links) {
    links.stream()
        .filter(link -> !refused.contains(link.link()))
        .forEach(
            link ->
                LOG.warn(
                    "event=link_refused {}; the others are kept in step (to have it all the same,"
                        + " an operator puts it: bindery link put)",
                    link));
    Set<String> before = refused;
    refused = links.stream().map(LinkImport.Refusal::link).collect(Collectors.toUnmodifiableSet());
    boolean isAsBefore = refused.equals(before);
    untilAgain = isAsBefore ? Backoff.longer(untilAgain, AGAIN_MAX) : AGAIN;
    faultNanos = nanoClock.getAsLong();
    return isAsBefore;
  }

  private void leftOut(KeaLinks read) {
    List<String> now = new ArrayList<>(read.leftOut());
    if (read.hasBackEnd()) {
      now.add(origin.name() + " " + KeaLinks.BACK_END);
    }
    if (!now.isEmpty() && !now.equals(leftOut)) {
      int more = now.size() - LEFT_OUT_TOLD_MAX;
      LOG.warn(
          "event=subnets_left_out {}{}; the others are kept in step",
          now.stream().limit(LEFT_OUT_TOLD_MAX).collect(Collectors.joining("; ")),
          more > 0 ? "; and " + more + " more" : "");
    }
    leftOut = now;
  }

  private void fault(String text, String content) {
    applied = content;
    faultNanos = nanoClock.getAsLong();
    untilAgain = AGAIN;
    if (!toldFault.equals(text)) {
      toldFault = text;
      LOG.warn("event=links_not_imported {}; the leases are fed all the same", text);
    }
  }

  private static String hash(byte[] octets) {

    MessageDigest digest = Sha256.newDigest();
    return HexFormat.of().formatHex(digest.digest(octets));
  }
}
