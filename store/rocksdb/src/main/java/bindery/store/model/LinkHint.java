package bindery.store.model;

import bindery.model.Ipv6Address;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the link information that a source last reported for a lease: link name, subnet id and
 * link-address. All of it is stored, so that the link can be resolved again when links change.
 *
 * @param name empty if not given
 * @param source id of the source that owns the subnet id; 0 if not given
 * @param subnet the source's subnet id, unsigned; 0 if not given
 * @param linkAddress the innermost non-zero link-address; null if not given
 */
public record LinkHint(String name, int source, long subnet, @Nullable Ipv6Address linkAddress) {
  public static final LinkHint NONE = new LinkHint("", 0, 0, null);

  public boolean hasSubnet() {
    return source != 0;
  }

  // The generated equals and hashCode are slow without the C2 compiler.
  @Override
  public boolean equals(Object other) {
    return other instanceof LinkHint that
        && source == that.source
        && subnet == that.subnet
        && name.equals(that.name)
        && Objects.equals(linkAddress, that.linkAddress);
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, source, subnet, linkAddress);
  }
}
