/**
 * Follows a DHCP server's lease file, and resumes at the saved position after a restart.
 *
 * <p>A tailer resends rows rather than miss one, because the apply rules make a repeated row
 * harmless. If it cannot prove that it continues where it stopped, it resyncs. The {@code
 * SavedPosition} includes the session, because a copy of the host has the same epoch. The cost is
 * that up to a second of rows is sent twice after a crash, and that a short pause of the host can
 * cause a resync ({@code KeaLeaseTail}).
 *
 * <p>A tailer undoes an import only if its file is current, because the server may have moved to
 * the imported file. So {@code LeaseFileTailer} compares the time of its file with the import's
 * newest CLT. That needs no check of the server, so it also works for dhcpd. A running Kea that
 * names the file overrules it. The cost is that a wrong import can stay while the server is quiet.
 * Nodes warn meanwhile, and history is unknown.
 */
@NullMarked
package bindery.feeder.tail;

import org.jspecify.annotations.NullMarked;
