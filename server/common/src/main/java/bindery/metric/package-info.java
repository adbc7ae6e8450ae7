/** Registers Prometheus metrics that are evaluated at scrape time, and formats them as text. */
@NullMarked
package bindery.metric;

import org.jspecify.annotations.NullMarked;
