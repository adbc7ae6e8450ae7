/**
 * The rules that apply one client exchange: which update wins, and to which link and binding each
 * lease belongs. Start with {@code ExchangeApplier}.
 */
@NullMarked
package bindery.store.apply.lease;

import org.jspecify.annotations.NullMarked;
