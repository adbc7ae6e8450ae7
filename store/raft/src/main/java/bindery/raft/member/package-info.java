/** Changes the membership and transfers leadership. */
@NullMarked
package bindery.raft.member;

import org.jspecify.annotations.NullMarked;
