/**
 * Generates the shell completion, the manual pages and the packaged documentation, and completes
 * the bill of materials. Runs during the build and is not part of the package.
 */
@NullMarked
package bindery.pages;

import org.jspecify.annotations.NullMarked;
