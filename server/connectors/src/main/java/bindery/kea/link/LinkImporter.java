package bindery.kea.link;

import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.kea.config.EncodedLink;
import bindery.kea.config.KeaConfigLinks;
import bindery.kea.config.KeaLink;
import bindery.v1.ChangeLinksResponse;
import bindery.v1.DeleteLinkResponse;
import bindery.v1.Link;
import bindery.v1.PutLinkResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the links of a Kea configuration to the cluster. The changes planned by {@link
 * LinkMergePlanner} are submitted together, and none is applied if one link is refused.
 *
 * <p>Links that the configuration does not mention are kept, and the import is idempotent. Not
 * thread-safe; blocks like {@link LinkClient}.
 */
public final class LinkImporter {
  private static final Logger LOG = LoggerFactory.getLogger(LinkImporter.class);
  private static final String NOT_ATOMIC_NOTICE =
      "importing links one at a time, because this certificate is restricted to certain sources;"
          + " if one link is refused, the others are still imported";

  /** A larger import is only summarized. */
  private static final int LISTED_CHANGES_MAX = 100;

  private static final int PLANS_MAX = 10;
  // Each refusal costs the node a scan of all links, so a large import gives up.
  private static final int LARGE_IMPORT_LINKS = 10_000;
  private static final int LARGE_IMPORT_REFUSALS_MAX = 100;

  private static final int BATCH_CHANGES_MAX = 8_192;

  private final LinkClient client;
  private final Consumer<String> listener;
  private final boolean isAtomic;
  // The links that an import may have created. They outlast a failed call, so that the next import
  // looks for their duplicates.
  private final Set<String> created = new HashSet<>();

  /**
   * Creates an importer for a feeder. It removes nothing that a live lease uses, because Kea may
   * not have loaded the configuration. It falls back to changing links one at a time if the cluster
   * refuses one.
   *
   * @param listener receives {@code new NAME}, {@code changed NAME} or {@code deleted NAME} after
   *     each change, so that progress is known if a later call fails; nothing if there are more
   *     than 100 changes
   */
  public LinkImporter(LinkClient client, Consumer<String> listener) {
    this(client, listener, false);
  }

  private LinkImporter(LinkClient client, Consumer<String> listener, boolean isAtomic) {
    this.client = client;
    this.listener = listener;
    this.isAtomic = isAtomic;
  }

  /**
   * Creates an importer for an operator's command, which also removes what live leases use. It
   * changes nothing if the cluster refuses a link. If the cluster takes no batch from this caller,
   * it changes links one at a time and notifies the listener.
   */
  public static LinkImporter atomic(LinkClient client, Consumer<String> listener) {
    return new LinkImporter(client, listener, true);
  }

  public record Refusal(String link, String reason, boolean isDeletion) {
    @Override
    public String toString() {
      return "link " + link + ": " + reason;
    }
  }

  /**
   * The result of an import.
   *
   * @param deleted links whose contents all moved to other links
   * @param refused links that stayed as they were
   * @param kept links that keep what the configuration lacks, because live leases may use it
   * @param bindingsMoved bindings moved to another link so far
   * @param job the job that moves the remaining bindings; 0 if none remain
   */
  public record Result(
      List<String> added,
      List<String> changed,
      List<String> deleted,
      int unchanged,
      List<Refusal> refused,
      List<String> kept,
      long bindingsMoved,
      long job) {
    public Result {
      added = List.copyOf(added);
      changed = List.copyOf(changed);
      deleted = List.copyOf(deleted);
      refused = List.copyOf(refused);
      kept = List.copyOf(kept);
    }

    public boolean hasChanges() {
      return !added.isEmpty() || !changed.isEmpty() || !deleted.isEmpty();
    }

    public String summary() {
      return added.size()
          + " new, "
          + changed.size()
          + " changed, "
          + unchanged
          + " unchanged"
          + (deleted.isEmpty() ? "" : ", " + deleted.size() + " deleted")
          + (kept.isEmpty() ? "" : ", " + kept.size() + " with postponed removals")
          + (refused.isEmpty() ? "" : ", " + refused.size() + " refused");
    }
  }

  /**
   * Updates the cluster's links to match a configuration. One with skipped or missing parts only
   * adds and moves.
   */
  public Result apply(KeaConfigLinks config, String source)
      throws ApiException, InterruptedException {
    return apply(config.links(), isComplete(config), source);
  }

  private static boolean isComplete(KeaConfigLinks config) {
    return config.problems().isEmpty() && !config.hasConfigBackend();
  }

  /**
   * Returns the links from which an {@link #atomic} import would remove something that a live lease
   * may use. Changes nothing.
   */
  public List<String> findLinksInUse(KeaConfigLinks config, String source)
      throws ApiException, InterruptedException {
    LinkImporter cautious = new LinkImporter(client, listener);
    ImportRun run = cautious.new ImportRun(config.links(), isComplete(config), source);
    run.replan();
    return run.kept;
  }

  /**
   * Updates the cluster's links to match the given ones.
   *
   * @param isComplete false if the server may have more links, so that nothing is removed
   * @param source the source name of this Kea server
   * @throws ApiException if a call fails, or is refused for a reason that is not specific to one
   *     link
   */
  public Result apply(List<KeaLink> links, boolean isComplete, String source)
      throws ApiException, InterruptedException {
    ImportRun run = new ImportRun(links, isComplete, source);
    run.replan();
    applyPlan(run);
    if (!created.isEmpty()) {
      // The cluster checks only the name of a new link, so another source may have created a link
      // for the same prefix since the plan.
      run.replan();
      if (run.plan.changes().stream()
          .anyMatch(change -> change.isDeletion() && created.contains(change.name()))) {
        applyPlan(run);
      }
      created.clear();
    }
    return run.result();
  }

  private void applyPlan(ImportRun run) throws ApiException, InterruptedException {
    if (!run.applyInBatches()) {
      if (isAtomic) {
        listener.accept(NOT_ATOMIC_NOTICE);
      }
      run.applySkippingRefused();
      if (!run.refused.isEmpty()) {
        run.replan();
        run.applySkippingRefused();
      }
    }
  }

  private final class ImportRun {
    private static final LinkMergePlanner.Plan NO_PLAN =
        new LinkMergePlanner.Plan(List.of(), List.of());

    private final List<KeaLink> links;
    private final boolean isComplete;
    private final String source;
    private LinkMergePlanner.Plan plan = NO_PLAN;
    private boolean isSummarized;
    private final Set<String> added = new LinkedHashSet<>();
    private final Set<String> changed = new LinkedHashSet<>();
    private final Set<String> deleted = new LinkedHashSet<>();
    private Map<LinkMergePlanner.Change, String> refused = Map.of();
    private final Map<String, Long> versions = new HashMap<>();
    private final Set<String> reasons = new HashSet<>();
    private long moved;
    private long job;
    private List<String> kept = List.of();

    ImportRun(List<KeaLink> links, boolean isComplete, String source) {
      this.links = links;
      this.isComplete = isComplete;
      this.source = source;
    }

    void replan() throws ApiException, InterruptedException {
      plan = NO_PLAN; // frees its memory for the next one
      plan = computePlan();
      versions.clear();
      plan.changes().stream()
          .filter(change -> change.storedVersion() == 0)
          .forEach(change -> created.add(change.name()));
      isSummarized |= plan.changes().size() > LISTED_CHANGES_MAX;
    }

    private LinkMergePlanner.Plan computePlan() throws ApiException, InterruptedException {
      Iterable<Link> stored = EncodedLink.compact(client.list().getLinksList());
      LinkMergePlanner.Plan full =
          LinkMergePlanner.plan(links, isComplete, source, stored, Set.of(), created);
      kept = List.of();
      if (isAtomic || full.changes().stream().allMatch(change -> change.storedVersion() == 0)) {
        return full;
      }
      Map<String, EncodedLink> planned = full.finalLinks();
      LinkMergePlanner.Plan safe =
          LinkMergePlanner.plan(links, isComplete, source, stored, planned.keySet(), created);
      if (safe.equals(full)) {
        return full; // it only adds and moves
      }
      try {
        Set<String> inUse =
            Set.copyOf(
                client.findInUse(planned.values().stream().map(EncodedLink::decode).toList()));
        safe = LinkMergePlanner.plan(links, isComplete, source, stored, inUse, created);
      } catch (ApiException e) {
        LOG.info(
            "event=link_usage_unknown {}; cannot check which subnets have live leases, so this"
                + " import removes nothing from the links; the check will be repeated",
            e.getMessage());
      }
      Map<String, EncodedLink> applied = safe.finalLinks();
      kept =
          Stream.concat(planned.keySet().stream(), applied.keySet().stream())
              .distinct()
              .filter(name -> !Objects.equals(planned.get(name), applied.get(name)))
              .toList();
      return safe;
    }

    /**
     * Applies the changes atomically, or in several requests if they exceed the size limit of one.
     *
     * @return false if the cluster takes no batch from this caller, or refuses one of a feeder
     */
    boolean applyInBatches() throws ApiException, InterruptedException {
      for (int attempt = 1; ; attempt++) {
        Optional<ApiException> refusal = Optional.empty();
        try {
          if (sendAll()) {
            return true;
          }
        } catch (ApiException e) {
          if (e.kind() != ApiException.Kind.REFUSED
              && e.kind() != ApiException.Kind.UNKNOWN_OUTCOME) {
            throw e;
          }
          refusal = Optional.of(e);
        }
        // The HA partner may have imported first; plan again to merge with its links.
        int previous = plan.hashCode();
        replan();
        if (plan.hashCode() == previous || attempt == PLANS_MAX) {
          if (isAtomic && refusal.isPresent()) {
            throw refusal.get();
          }
          return false;
        }
      }
    }

    private boolean sendAll() throws ApiException, InterruptedException {
      List<LinkMergePlanner.Change> changes = plan.changes();
      int next = 0;
      while (next < changes.size()) {
        int count = sendBatch(changes.subList(next, changes.size()));
        if (count == 0) {
          return false;
        }
        next += count;
      }
      return true;
    }

    /**
     * Returns how many of the first changes one request has applied; 0 if the cluster takes no
     * batch.
     */
    private int sendBatch(List<LinkMergePlanner.Change> changes)
        throws ApiException, InterruptedException {
      LinkChangeBatcher.Batch batch = LinkChangeBatcher.next(changes, versions);
      Optional<ChangeLinksResponse> response = client.change(batch.request());
      if (response.isEmpty()) {
        return 0;
      }
      moved += response.get().getBindingsMoved();
      for (LinkMergePlanner.Change change : batch.changes()) {
        versions.merge(change.name(), change.storedVersion() + 1, (last, first) -> last + 1);
        recordChange(change, 0, response.get().getJob());
      }
      return batch.changes().size();
    }

    /**
     * Applies the changes that the cluster accepts, skipping those already refused in identical
     * form. Batches grow while they succeed, and shrink to a single change around a refused one.
     */
    void applySkippingRefused() throws ApiException, InterruptedException {
      Map<LinkMergePlanner.Change, String> previous = refused;
      refused = new LinkedHashMap<>();
      reasons.clear();
      // Later changes to a link depend on the refused one.
      Set<String> blockedLinks = new HashSet<>();
      List<LinkMergePlanner.Change> changes = plan.changes();
      int next = 0;
      int size = 1;
      while (next < changes.size()
          && (links.size() <= LARGE_IMPORT_LINKS || refused.size() < LARGE_IMPORT_REFUSALS_MAX)) {
        List<LinkMergePlanner.Change> batch =
            changes.subList(next, changes.size()).stream()
                .limit(size)
                .takeWhile(change -> !blockedLinks.contains(change.name()))
                .toList();
        int applied = 0;
        if (batch.size() > 1) {
          applied = sendUnlessRefused(batch);
        } else if (batch.size() == 1) {
          LinkMergePlanner.Change change = batch.get(0);
          String reason =
              previous.containsKey(change) ? previous.get(change) : applyIndividually(change);
          if (reason.isEmpty()) {
            applied = 1;
          } else {
            refused.put(change, reason);
            blockedLinks.add(change.name());
          }
        }
        next += batch.size() > 1 ? applied : 1;
        size = applied > 0 ? Math.min(2 * size, BATCH_CHANGES_MAX) : Math.max(1, batch.size() / 4);
      }
    }

    private int sendUnlessRefused(List<LinkMergePlanner.Change> changes)
        throws ApiException, InterruptedException {
      try {
        return sendBatch(changes);
      } catch (ApiException e) {
        if (e.kind() != ApiException.Kind.REFUSED) {
          throw e;
        }
        return 0;
      }
    }

    /** Returns the reason for a refusal, or an empty string on success. */
    private String applyIndividually(LinkMergePlanner.Change change)
        throws ApiException, InterruptedException {
      String name = change.name();
      OptionalLong version = OptionalLong.of(versions.getOrDefault(name, change.storedVersion()));
      try {
        if (change.isDeletion()) {
          DeleteLinkResponse response = client.delete(name, version);
          recordChange(change, response.getBindingsMoved(), response.getJob());
        } else {
          PutLinkResponse response = client.put(change.link(), version);
          versions.put(name, response.getLink().getVersion());
          recordChange(change, response.getBindingsMoved(), response.getJob());
        }
        return "";
      } catch (ApiException e) {
        String reason = String.valueOf(e.getMessage());
        if (e.kind() != ApiException.Kind.REFUSED || e.isUnauthenticated()) {
          throw e;
        }
        if (change.isDeletion()) {
          // Feeders may not delete links. Kea's leases are already on the other link.
          return "its subnets have all moved to other links, and only an operator may delete the"
              + " empty link (bindery link delete): "
              + reason;
        }
        // The same error for two links is a general one, such as a missing permission.
        if (!reasons.add(reason)) {
          throw e;
        }
        return reason;
      }
    }

    private void recordChange(LinkMergePlanner.Change change, long bindings, long latestJob) {
      moved += bindings;
      job = latestJob; // a later change takes the job over
      String name = change.name();
      if (change.isDeletion()) {
        notifyOnce("deleted ", name, deleted);
      } else if (change.storedVersion() == 0) {
        notifyOnce("new ", name, added);
      } else {
        notifyOnce("changed ", name, changed);
      }
    }

    private void notifyOnce(String prefix, String name, Set<String> names) {
      if (names.add(name) && !isSummarized) {
        listener.accept(prefix + name);
      }
    }

    Result result() {
      changed.removeAll(deleted);
      long unchanged =
          plan.unchanged().stream()
              .filter(link -> !added.contains(link) && !changed.contains(link))
              .count();
      List<Refusal> refusals =
          refused.entrySet().stream()
              .map(
                  entry ->
                      new Refusal(
                          entry.getKey().name(), entry.getValue(), entry.getKey().isDeletion()))
              .toList();
      return new Result(
          List.copyOf(added),
          List.copyOf(changed),
          List.copyOf(deleted),
          (int) unchanged,
          refusals,
          kept,
          moved,
          job);
    }
  }
}
