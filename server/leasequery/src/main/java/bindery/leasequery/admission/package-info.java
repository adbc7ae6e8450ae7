/** Who may query, and who is served next. {@code AdmissionControl} lists the checks in order. */
@NullMarked
package bindery.leasequery.admission;

import org.jspecify.annotations.NullMarked;
