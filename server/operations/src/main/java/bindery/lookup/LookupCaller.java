package bindery.lookup;

import java.util.function.BooleanSupplier;

/**
 * Identifies the caller of a lookup for the audit log, and reports whether it is still waiting.
 *
 * @param via the protocol, such as {@code grpc}
 * @param principal the role and name in the caller's certificate; empty without TLS
 * @param address the caller's address and port
 * @param isCancelled polled during a scan; must not block
 */
public record LookupCaller(
    String via, String principal, String address, BooleanSupplier isCancelled) {}
