/** Reads the bindings that match a {@code BindingSelector} from a snapshot. */
@NullMarked
package bindery.store.scan;

import org.jspecify.annotations.NullMarked;
