/** Runs child processes, with their own namespaces, clocks and disks where a test needs them. */
@NullMarked
package bindery.deploy.testbed.process;

import org.jspecify.annotations.NullMarked;
