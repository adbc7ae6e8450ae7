/** Follows a DHCP server's lease file, and resumes at the saved position after a restart. */
@NullMarked
package bindery.feeder.tail;

import org.jspecify.annotations.NullMarked;
