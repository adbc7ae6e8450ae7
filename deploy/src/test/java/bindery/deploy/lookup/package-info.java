/** Tests the searches, exports and lease history that operators use. */
@NullMarked
package bindery.deploy.lookup;

import org.jspecify.annotations.NullMarked;
