/** Configures Logback without an XML file, and escapes control characters in log messages. */
@NullMarked
package bindery.logging;

import org.jspecify.annotations.NullMarked;
