package bindery.kea.config;

import bindery.v1.Link;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;

/**
 * Holds a link in its serialized form, which takes a sixth of the memory. An import keeps all
 * stored links and two plans at once.
 */
public record EncodedLink(String name, ByteString bytes) {
  public static EncodedLink of(Link link) {
    return new EncodedLink(link.getName(), link.toByteString());
  }

  /** Returns a compact copy of the links, which decodes each one when it is read. */
  public static Iterable<Link> compact(List<Link> links) {
    List<EncodedLink> encoded = links.stream().map(EncodedLink::of).toList();
    return () -> encoded.stream().map(EncodedLink::decode).iterator();
  }

  public Link decode() {
    try {
      return Link.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot decode link " + name, e);
    }
  }
}
