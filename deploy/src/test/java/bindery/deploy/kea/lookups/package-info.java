/** Tests searches, exports and history while Kea reuses the leases of small pools. */
@NullMarked
package bindery.deploy.kea.lookups;

import org.jspecify.annotations.NullMarked;
