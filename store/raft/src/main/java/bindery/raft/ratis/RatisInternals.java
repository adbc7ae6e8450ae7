package bindery.raft.ratis;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Lists every private field and method of Ratis that Bindery uses, and accesses them by reflection.
 * A node calls {@link #checkAll} at startup, so that an incompatible Ratis cannot fail it later.
 * Each method throws {@link IllegalStateException} if a member is missing or throws. Thread-safe.
 */
@SuppressWarnings("ImmutableEnumChecker") // only caches the result of a lookup
public enum RatisInternals {
  SERVER_TRANSACTIONS("server.impl.RaftServerImpl", "transactionManager"),
  TRANSACTIONS_REMOVE("server.impl.TransactionManager", "remove", List.of(TermIndex.class)),
  LOG_CACHE("server.raftlog.segmented.SegmentedRaftLog", "cache"),
  LOG_EVICTION("server.raftlog.segmented.SegmentedRaftLog", "cacheEviction"),
  CACHE_CLOSED_SEGMENTS("server.raftlog.segmented.SegmentedRaftLogCache", "closedSegments"),
  SEGMENT_LIST("server.raftlog.segmented.SegmentedRaftLogCache$LogSegmentList", "segments"),
  SEGMENT_HAS_CACHE("server.raftlog.segmented.LogSegment", "hasCache", List.of()),
  SEGMENT_CONTAINS("server.raftlog.segmented.LogSegment", "containsIndex", List.of(long.class)),
  SEGMENT_FILE("server.raftlog.segmented.LogSegment", "getFile", List.of()),
  SEGMENT_EVICT("server.raftlog.segmented.LogSegment", "evictCache", List.of()),

  SERVER_STATE("server.impl.RaftServerImpl", "state"),
  SET_CONFIGURATION("server.impl.ServerState", "setRaftConf", List.of(RaftConfiguration.class)),

  SERVER_ROLE("server.impl.RaftServerImpl", "role"),
  ELECTION_TIMER("server.impl.RoleInfo", "getFollowerState", List.of()),
  ELECTION_TIMER_STOPPED("server.impl.FollowerState", "stopped"),
  ELECTION("server.impl.RoleInfo", "leaderElection"),
  ELECTION_STOPPED("server.impl.LeaderElection", "stopped"),
  FOLLOWER_CATCH_UP("server.impl.FollowerInfoImpl", "catchUp", List.of()),
  CHECK_LEADERSHIP("server.impl.LeaderStateImpl", "checkLeadership", List.of()),
  SET_ROLE("server.impl.RaftServerImpl", "setRole", List.of(RaftPeerRole.class, Object.class)),
  START_AS_PEER("server.impl.RaftServerImpl", "startAsPeer", List.of(RaftPeerRole.class)),

  BECOME_FOLLOWER(
      "server.impl.RaftServerImpl",
      "changeToFollowerAndPersistMetadata",
      List.of(long.class, boolean.class, Object.class)),
  IS_LEADER_VALID("server.impl.FollowerState", "isCurrentLeaderValid", List.of()),
  LAST_ENTRY("server.impl.ServerState", "getLastEntry", List.of()),
  VOTED_FOR("server.impl.ServerState", "getVotedFor", List.of()),
  GRANT_VOTE("server.impl.ServerState", "grantVote", List.of(RaftPeerId.class)),
  PERSIST_VOTE("server.impl.ServerState", "persistMetadata", List.of()),

  CLIENT_EVENT_LOOP("grpc.server.GrpcServicesImpl", "clientWorkers"),
  MAIN_CHANNEL("grpc.server.GrpcServerProtocolClient", "channel"),
  HEARTBEAT_CHANNEL("grpc.server.GrpcServerProtocolClient", "hbChannel"),
  CLIENT_FACTORY("util.PeerProxyMap", "createProxy"),
  BLOCKING_STUB("grpc.server.GrpcServerProtocolClient", "blockingStub"),
  MAIN_STUB("grpc.server.GrpcServerProtocolClient", "asyncStub"),
  HEARTBEAT_STUB("grpc.server.GrpcServerProtocolClient", "hbAsyncStub"),
  APPENDER_STREAMS("grpc.server.GrpcLogAppender", "appendLogRequestObserver"),
  ENTRY_STREAM("grpc.server.GrpcLogAppender$StreamObservers", "appendLog");

  private final String className;
  private final String memberName;
  private final @Nullable List<Class<?>> parameters; // null for a field
  private volatile @Nullable AccessibleObject member;

  /** Declares a field of a class below the package {@code org.apache.ratis}. */
  RatisInternals(String className, String fieldName) {
    this(className, fieldName, null);
  }

  /** Declares a method. */
  RatisInternals(String className, String methodName, @Nullable List<Class<?>> parameters) {
    this.className = "org.apache.ratis." + className;
    this.memberName = methodName;
    this.parameters = parameters;
  }

  /** Throws an exception that names each member that this version of Ratis lacks. */
  public static void checkAll() {
    checkAll(RatisInternals.class.getClassLoader());
  }

  static void checkAll(ClassLoader loader) {
    List<String> missing = new ArrayList<>();
    for (RatisInternals each : values()) {
      try {
        var unused = each.find(loader);
      } catch (ReflectiveOperationException | LinkageError e) {
        missing.add(each.qualifiedName());
      }
    }
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          "cannot find a private member of Ratis: "
              + String.join(", ", missing)
              + " (expected the jars of Ratis 3.3.0); reinstall the Bindery package");
    }
  }

  /** Returns the value of a field that is never null. */
  Object read(Object owner) {
    return Objects.requireNonNull(readNullable(owner), memberName);
  }

  @Nullable Object readNullable(Object owner) {
    try {
      return ((Field) member()).get(owner);
    } catch (ReflectiveOperationException e) {
      throw unusable(e);
    }
  }

  /** Sets a field, even a final one. No other thread may use its owner yet. */
  void write(Object owner, Object value) {
    try {
      ((Field) member()).set(owner, value);
    } catch (ReflectiveOperationException e) {
      throw unusable(e);
    }
  }

  /** Calls a method that never returns null, and returns its result. */
  Object call(Object owner, Object... arguments) {
    return Objects.requireNonNull(callNullable(owner, arguments), memberName);
  }

  /** Calls a method, and discards its result. */
  void run(Object owner, Object... arguments) {
    var unused = callNullable(owner, arguments);
  }

  @Nullable Object callNullable(Object owner, Object... arguments) {
    try {
      return ((Method) member()).invoke(owner, arguments);
    } catch (ReflectiveOperationException e) {
      throw unusable(e);
    }
  }

  private AccessibleObject member() throws ReflectiveOperationException {
    AccessibleObject found = member;
    if (found == null) {
      found = find(RatisInternals.class.getClassLoader());
      member = found;
    }
    return found;
  }

  private AccessibleObject find(ClassLoader loader) throws ReflectiveOperationException {
    Class<?> type = Class.forName(className, /* initialize= */ false, loader);
    AccessibleObject found =
        parameters == null
            ? type.getDeclaredField(memberName)
            : type.getDeclaredMethod(memberName, parameters.toArray(Class<?>[]::new));
    found.setAccessible(true);
    return found;
  }

  private String qualifiedName() {
    return className + "." + memberName;
  }

  private IllegalStateException unusable(ReflectiveOperationException cause) {
    return new IllegalStateException(
        "cannot use a private member of Ratis: " + qualifiedName() + ": " + cause, cause);
  }
}
