/** Judges answers, history and routes by Kea's replies to its clients. */
@NullMarked
package bindery.deploy.kea.replies;

import org.jspecify.annotations.NullMarked;
