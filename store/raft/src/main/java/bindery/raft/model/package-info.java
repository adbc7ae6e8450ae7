/** Options, status records and exceptions of a replica. */
@NullMarked
package bindery.raft.model;

import org.jspecify.annotations.NullMarked;
