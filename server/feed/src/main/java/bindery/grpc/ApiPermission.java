package bindery.grpc;

import bindery.tls.Role;
import bindery.v1.AdminGrpc;
import bindery.v1.FeedGrpc;
import bindery.v1.LookupGrpc;
import bindery.v1.WatchGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** Defines the permission that each API call requires, and the roles that have it. */
enum ApiPermission {
  /** Status, health and the list of links; granted to every role except backup. */
  VIEW_STATUS,
  /** Other read access. */
  READ,
  /** Feeding and maintaining links. The service checks the source. */
  FEED,
  /** Downloading a snapshot of the whole store. */
  SAVE_SNAPSHOT,
  /** Other changes. */
  OPERATE;

  // Unlisted calls require OPERATE, so a new call is restricted by default.
  private static final Map<String, ApiPermission> BY_METHOD =
      Map.ofEntries(
          Map.entry(FeedGrpc.getStreamMethod().getFullMethodName(), FEED),
          Map.entry(FeedGrpc.getReportFindingsMethod().getFullMethodName(), FEED),
          Map.entry(FeedGrpc.getCheckFeederMethod().getFullMethodName(), FEED),
          Map.entry(FeedGrpc.getPutLinkMethod().getFullMethodName(), FEED),
          Map.entry(FeedGrpc.getChangeLinksMethod().getFullMethodName(), FEED),
          Map.entry(FeedGrpc.getCheckLinkUsageMethod().getFullMethodName(), FEED),
          Map.entry(FeedGrpc.getListLinksMethod().getFullMethodName(), VIEW_STATUS),
          Map.entry(AdminGrpc.getStatusMethod().getFullMethodName(), VIEW_STATUS),
          Map.entry(HealthGrpc.getCheckMethod().getFullMethodName(), VIEW_STATUS),
          Map.entry(HealthGrpc.getWatchMethod().getFullMethodName(), VIEW_STATUS),
          Map.entry(AdminGrpc.getSaveSnapshotMethod().getFullMethodName(), SAVE_SNAPSHOT),
          Map.entry(WatchGrpc.getWatchMethod().getFullMethodName(), READ),
          Map.entry(LookupGrpc.getFindLeasesMethod().getFullMethodName(), READ),
          Map.entry(LookupGrpc.getExportLeasesMethod().getFullMethodName(), READ),
          Map.entry(LookupGrpc.getListRelaysMethod().getFullMethodName(), READ),
          Map.entry(LookupGrpc.getGetLeaseHistoryMethod().getFullMethodName(), READ),
          Map.entry(LookupGrpc.getStreamLeaseHistoryMethod().getFullMethodName(), READ),
          Map.entry(AdminGrpc.getProveMethod().getFullMethodName(), READ),
          Map.entry(AdminGrpc.getBeginHashMethod().getFullMethodName(), READ),
          Map.entry(AdminGrpc.getHashMethod().getFullMethodName(), READ),
          Map.entry(
              ServerReflectionGrpc.getServerReflectionInfoMethod().getFullMethodName(), READ));

  static ApiPermission requiredFor(MethodDescriptor<?, ?> method) {
    return BY_METHOD.getOrDefault(method.getFullMethodName(), OPERATE);
  }

  /** Returns true if the call is reserved for operators, changes links or saves a snapshot. */
  static boolean isAdministrative(MethodDescriptor<?, ?> method) {
    ApiPermission required = requiredFor(method);
    String name = method.getFullMethodName();
    return required == OPERATE
        || required == SAVE_SNAPSHOT
        || name.equals(FeedGrpc.getPutLinkMethod().getFullMethodName())
        || name.equals(FeedGrpc.getChangeLinksMethod().getFullMethodName());
  }

  boolean isGrantedTo(Role role) {
    return switch (role) {
      case NODE, OPERATOR -> true;
      case FEEDER -> this == VIEW_STATUS || this == FEED;
      case VIEWER -> this == VIEW_STATUS || this == READ;
      case RELAY -> false;
      case BACKUP -> this == SAVE_SNAPSHOT;
    };
  }

  String describeRoles() {
    return Arrays.stream(Role.values())
        .filter(role -> role != Role.NODE && isGrantedTo(role))
        .map(Role::text)
        .collect(Collectors.joining(" or "));
  }
}
