/** The metrics and the audit log of leasequeries. */
@NullMarked
package bindery.leasequery.stats;

import org.jspecify.annotations.NullMarked;
