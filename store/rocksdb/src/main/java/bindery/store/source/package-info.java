/**
 * The state of sources and their feeders: sessions, resyncs, confirmations and gaps, and the sweeps
 * that resyncs start. Start with {@code SourceRecord} and {@code FeederRecord}. Every change of a
 * source's row is one of their events. {@code HostRecord} is the part of a {@code FeederRecord} for
 * guests and takeovers.
 */
@NullMarked
package bindery.store.source;

import org.jspecify.annotations.NullMarked;
