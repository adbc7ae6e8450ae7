/** Tests the contents of the package and its launcher. */
@NullMarked
package bindery.deploy.distribution;

import org.jspecify.annotations.NullMarked;
