/** Tests rolling upgrades and compatibility with released versions. */
@NullMarked
package bindery.deploy.upgrade;

import org.jspecify.annotations.NullMarked;
