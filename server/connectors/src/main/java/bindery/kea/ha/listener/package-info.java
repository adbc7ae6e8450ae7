/** Receives Kea's HTTP requests and answers them as a backup server does. */
@NullMarked
package bindery.kea.ha.listener;

import org.jspecify.annotations.NullMarked;
