/** Defines the settings, credentials and limits of the HA connector. */
@NullMarked
package bindery.kea.ha.options;

import org.jspecify.annotations.NullMarked;
