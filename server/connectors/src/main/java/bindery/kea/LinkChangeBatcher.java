package bindery.kea;

import bindery.apiclient.LinkClient;
import bindery.kea.LinkMergePlanner.Change;
import bindery.v1.ChangeLinksRequest;
import bindery.v1.DeleteLinkRequest;
import bindery.v1.LinkChange;
import bindery.v1.PutLinkRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Packs link changes, in order, into as few requests as the size limit allows. */
final class LinkChangeBatcher {
  // Size of a change without its link: the version and the framing.
  private static final int CHANGE_OVERHEAD_BYTES = 32;

  record Batch(ChangeLinksRequest request, List<Change> changes) {}

  private LinkChangeBatcher() {}

  static List<Batch> batch(List<Change> changes) {
    List<Batch> batches = new ArrayList<>();
    // expected version for each link's next change
    Map<String, Long> versions = new HashMap<>();
    ChangeLinksRequest.Builder request = ChangeLinksRequest.newBuilder();
    long bytes = 0;
    int first = 0;
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      int changeBytes = change.link().getSerializedSize() + CHANGE_OVERHEAD_BYTES;
      if (bytes + changeBytes > LinkClient.CHANGE_BYTES_MAX && i > first) {
        batches.add(new Batch(request.build(), changes.subList(first, i)));
        request.clear();
        bytes = 0;
        first = i;
      }
      bytes += changeBytes;
      String name = change.link().getName();
      long version = versions.getOrDefault(name, change.storedVersion());
      versions.put(name, version + 1);
      request.addChanges(toProto(change, version));
    }
    if (request.getChangesCount() > 0) {
      batches.add(new Batch(request.build(), changes.subList(first, changes.size())));
    }
    return batches;
  }

  private static LinkChange toProto(Change change, long version) {
    return change.isDeletion()
        ? LinkChange.newBuilder()
            .setDelete(
                DeleteLinkRequest.newBuilder()
                    .setName(change.link().getName())
                    .setExpectedVersion(version))
            .build()
        : LinkChange.newBuilder()
            .setPut(PutLinkRequest.newBuilder().setLink(change.link()).setExpectedVersion(version))
            .build();
  }
}
