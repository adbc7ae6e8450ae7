/**
 * Generates the shell completion, the manual pages and the packaged documentation, and completes
 * the bill of materials. Runs during the build and is not part of the package.
 *
 * <p>Shell completion and manual pages come from the same descriptions as {@code --help}, so they
 * cannot become outdated. The cost is that the build downloads Asciidoctor with its Ruby runtime.
 *
 * <p>The license plugin writes the CycloneDX bill of materials from a template in {@code
 * deploy/src/sbom}, because the CycloneDX plugin does nothing while Maven is offline. {@code
 * EmbeddedLibraries} adds the libraries inside other jars, from those jars' metadata. The cost is
 * that the bill of materials has no hashes of the jars.
 */
@NullMarked
package bindery.pages;

import org.jspecify.annotations.NullMarked;
