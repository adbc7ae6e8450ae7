package bindery.kea.link;

import bindery.apiclient.LinkClient;
import bindery.kea.link.LinkMergePlanner.Change;
import bindery.v1.ChangeLinksRequest;
import bindery.v1.DeleteLinkRequest;
import bindery.v1.LinkChange;
import bindery.v1.PutLinkRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Packs link changes, in order, into as few requests as the size limit allows. */
final class LinkChangeBatcher {
  // Size of a change without its link: the version and the framing.
  private static final int CHANGE_OVERHEAD_BYTES = 32;

  record Batch(ChangeLinksRequest request, List<Change> changes) {}

  private LinkChangeBatcher() {}

  /**
   * Packs as many of the first changes as fit, and at least one.
   *
   * @param versions the current versions of the links that this import has already changed
   */
  static Batch next(List<Change> changes, Map<String, Long> versions) {
    Map<String, Long> versionsInBatch = new HashMap<>();
    ChangeLinksRequest.Builder request = ChangeLinksRequest.newBuilder();
    long bytes = 0;
    for (Change change : changes) {
      bytes += change.encoded().bytes().size() + CHANGE_OVERHEAD_BYTES;
      if (bytes > LinkClient.CHANGE_BYTES_MAX && request.getChangesCount() > 0) {
        break;
      }
      String name = change.name();
      long version =
          versionsInBatch.getOrDefault(name, versions.getOrDefault(name, change.storedVersion()));
      versionsInBatch.put(name, version + 1);
      request.addChanges(toProto(change, version));
    }
    return new Batch(request.build(), changes.subList(0, request.getChangesCount()));
  }

  private static LinkChange toProto(Change change, long version) {
    return change.isDeletion()
        ? LinkChange.newBuilder()
            .setDelete(
                DeleteLinkRequest.newBuilder().setName(change.name()).setExpectedVersion(version))
            .build()
        : LinkChange.newBuilder()
            .setPut(PutLinkRequest.newBuilder().setLink(change.link()).setExpectedVersion(version))
            .build();
  }
}
