/** The commands that inspect and administer a running cluster. */
@NullMarked
package bindery.cli.admin;

import org.jspecify.annotations.NullMarked;
