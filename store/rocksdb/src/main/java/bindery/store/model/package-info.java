/** Value types and exceptions that the store shares with its callers. */
@NullMarked
package bindery.store.model;

import org.jspecify.annotations.NullMarked;
