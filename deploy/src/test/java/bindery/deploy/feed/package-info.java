/** Tests the feeders with lease files, JSON lines and unreliable connections. */
@NullMarked
package bindery.deploy.feed;

import org.jspecify.annotations.NullMarked;
