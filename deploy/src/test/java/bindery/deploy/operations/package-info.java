/** Tests the commands that back up, recover and change a cluster. */
@NullMarked
package bindery.deploy.operations;

import org.jspecify.annotations.NullMarked;
