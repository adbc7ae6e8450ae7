package bindery.raft.storage;

import bindery.base.Member;
import bindery.base.Quorum;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    LogEntryProto[] last = {readConfigurationFile(logDirectory)};
    var unused =
        log.read(
            0,
            entry -> {
              if (entry.hasConfigurationEntry() && entry.getIndex() >= last[0].getIndex()) {
                last[0] = entry;
              }
            });
    RaftConfigurationProto configuration = last[0].getConfigurationEntry();
    if (configuration.getPeersCount() == 0) {
      throw new IOException(
          logDirectory
              + " contains no list of members (expected the data directory of a node that was a"
              + " member); use another member's data directory, or restore a snapshot");
    }
    List<Member> learners = new ArrayList<>(members(configuration.getListenersList(), true));
    learners.addAll(members(configuration.getOldListenersList(), true));
    return new LastRaftConfiguration(
        members(configuration.getPeersList(), false),
        members(configuration.getOldPeersList(), false),
        learners);
  }

  private static LogEntryProto readConfigurationFile(Path logDirectory) throws IOException {
    Path file = logDirectory.resolve("raft-meta.conf"); // in Ratis's format
    try (InputStream in = Files.newInputStream(file)) {
      return LogEntryProto.parseFrom(in);
    } catch (NoSuchFileException e) {
      return LogEntryProto.getDefaultInstance();
    }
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
