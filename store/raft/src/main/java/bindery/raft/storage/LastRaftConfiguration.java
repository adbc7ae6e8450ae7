package bindery.raft.storage;

import bindery.base.Member;
import bindery.base.Quorum;
import bindery.store.model.RaftConfigurationRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Holds the members of the last Raft configuration on a stopped node's disk.
 *
 * @param previousVoters the previous voters of a joint configuration; otherwise empty
 * @param learners those of both configurations
 */
public record LastRaftConfiguration(
    List<Member> voters, List<Member> previousVoters, List<Member> learners) {
  public LastRaftConfiguration {
    voters = List.copyOf(voters);
    previousVoters = List.copyOf(previousVoters);
    learners = List.copyOf(learners);
  }

  /** Reads the newest configuration from Ratis's file and the log. Throws if neither has one. */
  public static LastRaftConfiguration read(Path logDirectory, RaftLogFiles log) throws IOException {
    return read(logDirectory, log, Optional.empty());
  }

  /** Also considers the configuration of the node's store. */
  static LastRaftConfiguration read(
      Path logDirectory, RaftLogFiles log, Optional<RaftConfigurationRow> stored)
      throws IOException {
    List<LogEntryProto> entries = new ArrayList<>();
    RaftConfigurationFile.read(logDirectory).ifPresent(entries::add);
    var unused =
        log.read(
            0,
            entry -> {
              if (entry.hasConfigurationEntry()) {
                entries.add(entry);
              }
            });
    stored.map(RaftConfigurationFile::toEntry).ifPresent(entries::add);
    return entries.stream()
        .reduce((one, next) -> next.getIndex() >= one.getIndex() ? next : one)
        .map(LastRaftConfiguration::of)
        .orElseThrow(
            () ->
                new IOException(
                    logDirectory
                        + " contains no list of members (expected the data directory of a node that"
                        + " was a member); use another member's data directory, or restore a"
                        + " snapshot"));
  }

  public static LastRaftConfiguration of(LogEntryProto entry) {
    RaftConfigurationProto configuration = entry.getConfigurationEntry();
    List<Member> learners = new ArrayList<>(members(configuration.getListenersList(), true));
    learners.addAll(members(configuration.getOldListenersList(), true));
    return new LastRaftConfiguration(
        members(configuration.getPeersList(), false),
        members(configuration.getOldPeersList(), false),
        learners);
  }

  private static List<Member> members(List<RaftPeerProto> peers, boolean areLearners) {
    return peers.stream()
        .map(peer -> new Member(peer.getId().toStringUtf8(), peer.getAddress(), areLearners))
        .toList();
  }

  public Map<String, Member> all() {
    Map<String, Member> all = new LinkedHashMap<>();
    for (List<Member> group : List.of(voters, previousVoters, learners)) {
      group.forEach(member -> all.putIfAbsent(member.name(), member));
    }
    return all;
  }

  boolean canElectWithout(Set<String> lost) {
    return isMajority(voters, lost)
        && (previousVoters.isEmpty() || isMajority(previousVoters, lost));
  }

  private static boolean isMajority(List<Member> voters, Set<String> lost) {
    long remaining = voters.stream().filter(voter -> !lost.contains(voter.name())).count();
    return remaining >= Quorum.of(voters.size());
  }
}
