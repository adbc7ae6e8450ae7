package bindery.kea;

import bindery.api.ApiException;
import bindery.api.LinkClient;
import bindery.v1.ChangeLinksResponse;
import bindery.v1.DeleteLinkResponse;
import bindery.v1.PutLinkResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Brings the links of a cluster in step with those of a Kea configuration: what {@link LinkMerge}
 * works out is asked for at once, and nothing of it is done if one link would be refused.
 *
 * <p>What the configuration does not name stays. To apply the same links again changes nothing. One
 * thread; blocks as {@link LinkClient} does.
 */
public final class LinkImport {
  private static final String ONE_BY_ONE =
      "links are put one by one, as with each feeder's certificate and by earlier nodes: if one is"
          + " refused, the others are put all the same";

  private final LinkClient client;
  private final Consumer<String> listener;
  private final boolean isWhole;

  /**
   * That goes on without a link that the cluster refuses: then the others are changed one by one.
   *
   * @param listener is told of each link as soon as it is put or deleted, {@code new NAME}, {@code
   *     changed NAME} or {@code deleted NAME}, so that it is known what was done if a later call
   *     fails
   */
  public LinkImport(LinkClient client, Consumer<String> listener) {
    this(client, listener, false);
  }

  private LinkImport(LinkClient client, Consumer<String> listener, boolean isWhole) {
    this.client = client;
    this.listener = listener;
    this.isWhole = isWhole;
  }

  /**
   * That changes nothing if the cluster refuses a link. A cluster that takes links one by one alone
   * is served so; the listener is told.
   */
  public static LinkImport whole(LinkClient client, Consumer<String> listener) {
    return new LinkImport(client, listener, true);
  }

  /**
   * A link that the cluster did not take.
   *
   * @param link its name
   * @param reason the cluster's own words
   */
  public record Refusal(String link, String reason) {
    @Override
    public String toString() {
      return "link " + link + ": " + reason;
    }
  }

  /**
   * What an import did.
   *
   * @param added names of links that are new
   * @param changed names of links that were there and are others now
   * @param deleted names of links of which all is on another now
   * @param unchanged how many links were held as they are
   * @param refused links that the cluster did not take; they are as they were
   * @param bindingsMoved how many bindings moved to another link by this, so far
   * @param job the job that moves the rest, in steps; 0 if there is nothing left to move
   */
  public record Outcome(
      List<String> added,
      List<String> changed,
      List<String> deleted,
      int unchanged,
      List<Refusal> refused,
      long bindingsMoved,
      long job) {
    /** Copies the lists. */
    public Outcome {
      added = List.copyOf(added);
      changed = List.copyOf(changed);
      deleted = List.copyOf(deleted);
      refused = List.copyOf(refused);
    }

    /** Whether some link was put or deleted. */
    public boolean isChange() {
      return !added.isEmpty() || !changed.isEmpty() || !deleted.isEmpty();
    }

    /** The counts of links in words. */
    public String text() {
      return added.size()
          + " new, "
          + changed.size()
          + " changed, "
          + unchanged
          + " unchanged"
          + (deleted.isEmpty() ? "" : ", " + deleted.size() + " deleted")
          + (refused.isEmpty() ? "" : ", " + refused.size() + " refused");
    }
  }

  /**
   * Has the cluster's links be as those.
   *
   * @param source the name under which that Kea feeds
   * @throws ApiException if a call failed, or was refused for a reason that is no matter of one
   *     link; the listener knows of what was done before it
   */
  public Outcome apply(List<KeaLink> links, String source)
      throws ApiException, InterruptedException {
    Changes changes = new Changes();
    LinkMerge.Plan plan = plan(links, source);
    try {
      if (changes.makeTogether(plan)) {
        return changes.outcome(plan);
      }
      if (isWhole) {
        listener.accept(ONE_BY_ONE);
      }
    } catch (ApiException e) {
      if (e.kind() != ApiException.Kind.REFUSED && e.kind() != ApiException.Kind.UNKNOWN_OUTCOME) {
        throw e;
      }
      // The other server of a pair may have been faster: then its link is to be joined.
      LinkMerge.Plan before = plan;
      plan = plan(links, source);
      if (isWhole && plan.equals(before)) {
        throw e;
      }
      if (isWhole && changes.makeTogether(plan)) {
        return changes.outcome(plan);
      }
    }
    changes.make(plan);
    if (!changes.refused.isEmpty()) {
      plan = plan(links, source);
      changes.make(plan);
    }
    return changes.outcome(plan);
  }

  private LinkMerge.Plan plan(List<KeaLink> links, String source)
      throws ApiException, InterruptedException {
    return LinkMerge.plan(links, source, client.list().getLinksList());
  }

  /** The changes of one import, and what came of them. */
  private final class Changes {
    private final Set<String> added = new LinkedHashSet<>();
    private final Set<String> changed = new LinkedHashSet<>();
    private final Set<String> deleted = new LinkedHashSet<>();
    private Map<LinkMerge.Change, String> refused = Map.of();
    private final Map<String, Long> versions = new HashMap<>();
    private final Set<String> reasons = new HashSet<>();
    private long moved;
    private long job;

    /**
     * Makes them, all or none; in several requests if they are more than a node takes in one.
     *
     * @return false if the cluster takes them one by one alone
     */
    boolean makeTogether(LinkMerge.Plan plan) throws ApiException, InterruptedException {
      for (LinkRequests.Step step : LinkRequests.of(plan.changes())) {
        Optional<ChangeLinksResponse> response = client.change(step.request());
        if (response.isEmpty()) {
          return false;
        }
        moved += response.get().getBindingsMoved();
        for (LinkMerge.Change change : step.changes()) {
          did(change, 0, response.get().getJob());
        }
      }
      return true;
    }

    /** Makes them, but for what was refused before just as it is. */
    void make(LinkMerge.Plan plan) throws ApiException, InterruptedException {
      Map<LinkMerge.Change, String> before = refused;
      refused = new LinkedHashMap<>();
      versions.clear();
      reasons.clear();
      Set<String> stuck = new HashSet<>();
      for (LinkMerge.Change change : plan.changes()) {
        // What comes after a refused step was worked out from it.
        if (!stuck.contains(change.link().getName())) {
          String reason = before.containsKey(change) ? before.get(change) : make(change);
          if (!reason.isEmpty()) {
            refused.put(change, reason);
            stuck.add(change.link().getName());
          }
        }
      }
    }

    /** Why it was refused; empty if it was not. */
    private String make(LinkMerge.Change change) throws ApiException, InterruptedException {
      String name = change.link().getName();
      OptionalLong version = OptionalLong.of(versions.getOrDefault(name, change.heldVersion()));
      try {
        if (change.isDeletion()) {
          DeleteLinkResponse response = client.delete(name, version);
          did(change, response.getBindingsMoved(), response.getJob());
        } else {
          PutLinkResponse response = client.put(change.link(), version);
          versions.put(name, response.getLink().getVersion());
          did(change, response.getBindingsMoved(), response.getJob());
        }
        return "";
      } catch (ApiException e) {
        String reason = String.valueOf(e.getMessage());
        if (e.kind() != ApiException.Kind.REFUSED || e.isUnauthenticated()) {
          throw e;
        }
        if (change.isDeletion()) {
          // A feeder may delete none; all that Kea tells is on the other link by now.
          return "all of it is on other links now, and only an operator may delete it (bindery link"
              + " delete): "
              + reason;
        }
        // What is said of two links alike is no matter of either, such as a lack of rights.
        if (!reasons.add(reason)) {
          throw e;
        }
        return reason;
      }
    }

    private void did(LinkMerge.Change change, long bindings, long jobNow) {
      moved += bindings;
      job = jobNow; // a later change takes the job over
      String name = change.link().getName();
      if (change.isDeletion()) {
        tell("deleted ", name, deleted);
      } else if (change.heldVersion() == 0) {
        tell("new ", name, added);
      } else {
        tell("changed ", name, changed);
      }
    }

    private void tell(String what, String name, Set<String> names) {
      if (names.add(name)) {
        listener.accept(what + name);
      }
    }

    Outcome outcome(LinkMerge.Plan plan) {
      changed.removeAll(deleted);
      long unchanged =
          plan.unchanged().stream()
              .filter(link -> !added.contains(link) && !changed.contains(link))
              .count();
      List<Refusal> refusals =
          refused.entrySet().stream()
              .map(entry -> new Refusal(entry.getKey().link().getName(), entry.getValue()))
              .toList();
      return new Outcome(
          List.copyOf(added),
          List.copyOf(changed),
          List.copyOf(deleted),
          (int) unchanged,
          refusals,
          moved,
          job);
    }
  }
}
