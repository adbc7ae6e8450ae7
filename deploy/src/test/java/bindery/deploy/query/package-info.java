/** Tests leasequery answers and the query command. */
@NullMarked
package bindery.deploy.query;

import org.jspecify.annotations.NullMarked;
