package bindery.lookup;

import bindery.query.ReadBarrier;
import bindery.store.StoreView;
import bindery.v1.RequestorQuery;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds what lookups need from the node.
 *
 * @param node this node's name
 * @param views pins a store snapshot, which the lookup closes
 * @param isBusy whether leasequery answers or log entries are waiting for a CPU; must not block
 * @param sourceWarnings returns why leases may be missing from a snapshot, by source name
 * @param duplicateFeeders returns the names of the sources in which two feeders use one name
 * @param confirmationWait how long a history lookup waits for feeders to confirm its time
 * @param lastQueries requests the last queries of every node, including this one, and returns the
 *     replies by node name; each reply must complete or fail within a few seconds
 */
public record LookupContext(
    String node,
    Supplier<StoreView> views,
    ReadBarrier barrier,
    BooleanSupplier isBusy,
    Function<StoreView, Map<String, Set<String>>> sourceWarnings,
    Function<StoreView, List<String>> duplicateFeeders,
    Duration confirmationWait,
    Supplier<Map<String, CompletableFuture<List<RequestorQuery>>>> lastQueries) {}
