/** Defines the settings, credentials and limits of the HA feeder. */
@NullMarked
package bindery.kea.ha.options;

import org.jspecify.annotations.NullMarked;
