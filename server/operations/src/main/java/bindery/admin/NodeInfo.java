package bindery.admin;

import bindery.admin.health.Readiness;
import bindery.log.v1.Settings;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Provides the parts of a node's status that do not come from its replica. The suppliers are called
 * on any thread and must not block.
 *
 * @param connections open leasequery connections
 * @param answers leasequery answers in progress
 * @param warnings one sentence per operator warning
 * @param configuredSettings the cluster-wide settings that this node's configuration sets
 *     explicitly; other fields are unset
 */
public record NodeInfo(
    String node,
    String version,
    IntSupplier connections,
    IntSupplier answers,
    Readiness readiness,
    Supplier<List<String>> warnings,
    Supplier<Settings> configuredSettings) {}
