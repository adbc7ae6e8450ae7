/**
 * Configures Logback without an XML file, escapes control characters in log messages, limits
 * repeated lines, and keeps a blocked standard error from stopping a service.
 */
@NullMarked
package bindery.logging;

import org.jspecify.annotations.NullMarked;
