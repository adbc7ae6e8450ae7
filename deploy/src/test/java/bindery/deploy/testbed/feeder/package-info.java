/** Runs feeders and generates their input. */
@NullMarked
package bindery.deploy.testbed.feeder;

import org.jspecify.annotations.NullMarked;
