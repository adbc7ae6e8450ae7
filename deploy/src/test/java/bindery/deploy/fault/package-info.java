/**
 * Injects faults into a cluster of real processes on simulated hosts, and checks that every answer
 * keeps the documented guarantees.
 *
 * <p>{@link bindery.deploy.fault.FaultRun} is the main program. It creates a {@link
 * bindery.deploy.testbed.network.SimulatedNetwork} and a {@link bindery.deploy.fault.FaultCluster},
 * writes with {@link bindery.deploy.fault.VersionedGroupFeeder}, queries with {@link
 * bindery.deploy.fault.VersionedGroupReader}, and injects the faults of a {@link
 * bindery.deploy.fault.FaultSchedule}. {@link bindery.deploy.judge.ConsistencyChecker} checks each
 * answer. The program runs as root in private namespaces, which {@link
 * bindery.deploy.testbed.process.NamespaceRunner} creates.
 *
 * <p>{@link bindery.deploy.fault.PartialFailureRun} uses the same parts. It holds one fault for a
 * longer time and also checks which nodes remain available.
 *
 * <p>{@code deploy/fault healing} sets clocks ahead and back, damages one, two or all stores, and
 * reverts a disk ({@code SelfHealingRun}, {@code ClockFaultsRun}, {@code StoreDamageRun}). The
 * cluster must answer again without a command.
 */
@NullMarked
package bindery.deploy.fault;

import org.jspecify.annotations.NullMarked;
