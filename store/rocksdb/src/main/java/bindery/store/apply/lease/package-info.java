/**
 * The rules that apply one client exchange: which update wins, and to which link and binding each
 * lease belongs. Start with {@code ExchangeApplier}.
 *
 * <p>The comments use these terms:
 *
 * <ul>
 *   <li>A <i>put</i> is an update that grants or renews a lease. An <i>end</i> removes one.
 *   <li>A <i>copy</i> is an update that a feeder read from a lease listing or a whole file. A
 *       <i>real-time</i> update is reported when it happens.
 *   <li>A <i>correction</i> is a compare-and-set update with which a feeder resolves a conflict.
 *   <li>A <i>line</i> is the subscriber's access line, as the relays identify it.
 *   <li>A <i>period</i> is the time during which one client holds a lease at one location.
 * </ul>
 */
@NullMarked
package bindery.store.apply.lease;

import org.jspecify.annotations.NullMarked;
