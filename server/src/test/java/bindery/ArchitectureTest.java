package bindery;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;

import bindery.base.BackgroundRunner;
import bindery.feeder.FeedInput;
import bindery.feeder.tail.LeaseJournal;
import bindery.raft.ratis.RatisInternals;
import bindery.store.apply.OlderVersionFinder;
import bindery.store.apply.UnchangedDetector;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingChange;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingState;
import bindery.store.row.ClientIdentifiers;
import bindery.store.row.ClientLine;
import bindery.store.row.EncodedClientData;
import bindery.store.row.IndexedField;
import bindery.store.row.LeaseDescription;
import bindery.store.row.SearchTerm;
import bindery.store.row.StoredLease;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.domain.properties.HasOwner;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.stream.Stream;

/** Enforces the allowed dependencies between packages, and on libraries. */
@AnalyzeClasses(packages = "bindery", importOptions = ArchitectureTest.MainClasses.class)
@ArchTag("slow")
final class ArchitectureTest {
  /** Excludes test classes, also those in the fixture jars of other modules. */
  static final class MainClasses implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("/test-classes/") && !location.contains("-tests.jar");
    }
  }

  /** One package per kind of DHCPv6 server that feeds. */
  private static final List<String> SOURCES = List.of("kea", "dhcpd");

  /** The packages that each package may use, besides its own sub-packages and generated code. */
  private static final Map<String, List<String>> USES =
      Map.ofEntries(
          // proto/model
          uses("model", ""),
          uses("util", "model"),
          uses("wire", "model"),
          // proto/base
          uses("base", "model util"),
          // store
          uses("store", "model util base wire"),
          uses("raft", "model util base store"),
          // server/client and server/common
          uses("client", "model util wire"),
          uses("metric", "model util base logging"),
          uses("tls", "model util base"),
          uses("net", ""),
          uses("http", "model util base net"),
          uses("logging", "model util base"),
          uses("command", "model util base logging"),
          uses("argument", "model util base wire client tls command"),
          // server/routes
          uses("routes", "model util base wire client http metric logging command argument"),
          // server/api-client and server/connectors
          uses("apiclient", "model util base tls"),
          uses("feeder", "model util base metric http apiclient"),
          uses("kea", "model util base wire metric tls http apiclient feeder"),
          uses("dhcpd", "model util base apiclient feeder"),
          // server/leasequery
          uses("query", "model util base store wire"),
          uses("leasequery", "model util base store wire query metric tls net logging"),
          // server/feed
          uses("grpc", "model util base raft metric tls"),
          uses("feed", "model util base wire store raft metric grpc"),
          // server/operations
          uses("watch", "model util base store grpc"),
          uses("lookup", "model util base store wire tls logging query grpc"),
          uses("admin", "model util base store raft metric grpc feed"),
          uses("console", "model util base store raft metric tls http leasequery lookup admin"),
          // server/node
          uses(
              "node",
              "model util base wire store raft metric tls http logging query leasequery grpc feed watch lookup console admin"),
          // server/cli
          uses(
              "bench",
              "model util base store wire query feed lookup client apiclient feeder argument"),
          uses(
              "cli",
              "model util base wire store raft client tls http logging command argument routes apiclient feeder kea dhcpd lookup node bench"));

  /** The sub-packages of each large package. Each may use only those before it. */
  private static final List<String> LAYERS =
      List.of(
          "store.model store.row store.rocks store.scan store.source store.history"
              + " store.apply.clock store.apply.lease store.apply.diagnostics store.apply.job store.apply"
              + " store store.tool store.migrate",
          "raft.storage raft.model raft.peer raft.checkpoint raft.ratis raft.propose raft.member raft.task raft",
          "leasequery.stats leasequery.admission leasequery.answer leasequery.active leasequery.udp leasequery.tcp leasequery",
          "routes.kernel routes routes.command",
          "feeder feeder.tail",
          "feed.item feed.link feed",
          "query query.active",
          "admin.health admin admin.metrics",
          "kea.syntax kea.lease kea.csv kea.config kea.link kea.check kea"
              + " kea.ha.options kea.ha.state kea.ha.server kea.ha.feed kea.ha.reconcile kea.ha.listener kea.ha",
          "node.config node",
          "cli.api cli.print cli.query cli.lookup cli.feed cli.admin cli.cert cli.node cli.hosts cli");

  private static Map.Entry<String, List<String>> uses(String name, String used) {
    return entry(name, words(used));
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }

  private static final String[] GENERATED = {"bindery.v1..", "bindery.log..", "bindery.peer.."};

  private static String[] packages(Collection<String> names) {
    return names.stream().map(name -> "bindery." + name + "..").toArray(String[]::new);
  }

  private static DescribedPredicate<JavaClass> inOneOf(String... packages) {
    return JavaClass.Predicates.resideInAnyPackage(packages);
  }

  @ArchTest
  static void packages_dependOnlyOnAllowedPackages(JavaClasses program) {
    USES.forEach(
        (name, used) -> {
          List<String> allowed = new ArrayList<>(used);
          allowed.add(name);
          noClasses()
              .that()
              .resideInAPackage("bindery." + name + "..")
              .should()
              .dependOnClassesThat(
                  inOneOf("bindery..")
                      .and(DescribedPredicate.not(inOneOf(packages(allowed))))
                      .and(DescribedPredicate.not(inOneOf(GENERATED))))
              .because("it may use only " + used + " (see USES and ARCHITECTURE.md)")
              .check(program);
        });
  }

  @ArchTest
  static void packages_areAllListedInTheTable(JavaClasses program) {
    classes()
        .that(DescribedPredicate.not(inOneOf(GENERATED)))
        .should()
        .resideInAnyPackage(packages(USES.keySet()))
        .because("each package has its line in USES")
        .check(program);
  }

  @ArchTest
  static final ArchRule FEED_INPUTS_ARE_IN_SOURCE_OR_CLI_PACKAGES =
      classes()
          .that()
          .implement(FeedInput.class)
          .or()
          .implement(LeaseJournal.class)
          .should()
          .resideInAnyPackage(
              Stream.concat(Stream.of(packages(SOURCES)), Stream.of("bindery.cli.."))
                  .toArray(String[]::new));

  @ArchTest
  static final ArchRule MODEL_USES_ONLY_THE_JDK =
      classes()
          .that()
          .resideInAPackage("bindery.model..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage("bindery.model..", "java..", "org.jspecify..");

  @ArchTest
  static void subPackages_useOnlyLowerLayers(JavaClasses program) {
    for (String layers : LAYERS) {
      String[] names = words(layers).stream().map("bindery."::concat).toArray(String[]::new);
      for (int i = 0; i < names.length - 1; i++) {
        noClasses()
            .that()
            .resideInAPackage(names[i])
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(Arrays.copyOfRange(names, i + 1, names.length))
            .check(program);
      }
    }
  }

  /** These classes are public only because the store's own sub-packages share them. */
  @ArchTest
  static final ArchRule STORE_INTERNALS_STAY_IN_THE_STORE =
      noClasses()
          .that()
          .resideOutsideOfPackage("bindery.store..")
          .should()
          .dependOnClassesThat(
              inOneOf(
                      "bindery.store.apply..",
                      "bindery.store.source",
                      "bindery.store.rocks",
                      "bindery.store.row")
                  .and(
                      DescribedPredicate.not(
                          JavaClass.Predicates.belongToAnyOf(
                              StoreOptions.class,
                              BindingKey.class,
                              BindingChange.class,
                              AnswerClocks.class,
                              BindingState.class,
                              ClientLine.class,
                              StoredLease.class,
                              LeaseDescription.class,
                              EncodedClientData.class,
                              ClientIdentifiers.class,
                              IndexedField.class,
                              SearchTerm.class,
                              OlderVersionFinder.class,
                              UnchangedDetector.class))));

  @ArchTest
  static final ArchRule ONLY_NODE_COMMANDS_OPEN_A_STORE =
      noClasses()
          .that()
          .resideInAPackage("bindery.cli..")
          .and()
          .resideOutsideOfPackages("bindery.cli", "bindery.cli.node", "bindery.cli.hosts")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("bindery.store..", "bindery.raft..", "bindery.node..");

  @ArchTest
  static final ArchRule HOSTS_USES_ONLY_THE_CONFIGURATION_OF_A_NODE =
      noClasses()
          .that()
          .resideInAPackage("bindery.cli.hosts")
          .should()
          .dependOnClassesThat(
              inOneOf("bindery.store..", "bindery.raft..", "bindery.node..")
                  .and(
                      DescribedPredicate.not(
                          inOneOf("bindery.node.config", "bindery.raft.model"))));

  @ArchTest
  static final ArchRule BASE_USES_ONLY_THE_JDK_AND_MODEL =
      classes()
          .that()
          .resideInAnyPackage("bindery.base..", "bindery.util..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "bindery.base..", "bindery.util..", "bindery.model..", "java..", "org.jspecify..");

  @ArchTest
  static final ArchRule WIRE_DOES_NO_IO =
      classes()
          .that()
          .resideInAPackage("bindery.wire..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "bindery.wire..",
              "bindery.model..",
              "java.lang..",
              "java.util..",
              "java.nio..",
              "org.jspecify..",
              "com.google.errorprone.annotations..");

  @ArchTest
  static final ArchRule CLIENT_USES_ONLY_THE_MODEL_MODULE =
      classes()
          .that()
          .resideInAPackage("bindery.client..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "bindery.client..",
              "bindery.wire..",
              "bindery.model..",
              "bindery.util..",
              "java..",
              "org.jspecify..",
              "com.google.errorprone.annotations..");

  /** The routes program ships in its own package for relays, with only these dependencies. */
  @ArchTest
  static final ArchRule ROUTES_USES_ONLY_THE_CLIENT_AND_SMALL_LIBRARIES =
      classes()
          .that()
          .resideInAnyPackage("bindery.routes", "bindery.routes.kernel")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "bindery.routes..",
              "bindery.client..",
              "bindery.wire..",
              "bindery.model..",
              "bindery.util..",
              "bindery.base..",
              "bindery.http..",
              "bindery.metric..",
              "bindery.tls..",
              "java..",
              "org.jspecify..",
              "org.slf4j..",
              "com.google.errorprone.annotations..", // not needed at run time
              "com.fasterxml.jackson.core..",
              "io.prometheus.metrics.model..");

  @ArchTest
  static final ArchRule ONLY_COMMANDS_USE_PICOCLI =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "bindery.cli..",
              "bindery.argument..",
              "bindery.bench..",
              "bindery.command..",
              "bindery.routes.command..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("picocli..");

  @ArchTest
  static final ArchRule ONLY_API_CLIENTS_AND_SERVERS_USE_GRPC =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "bindery.grpc..",
              "bindery.feed..",
              "bindery.admin..",
              "bindery.watch..",
              "bindery.lookup..",
              "bindery.apiclient..",
              "bindery.feeder..",
              "bindery.v1..",
              "bindery.peer..",
              "bindery.raft..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.grpc..");

  @ArchTest
  static final ArchRule ONLY_THE_STORE_USES_ROCKSDB =
      noClasses()
          .that()
          .resideOutsideOfPackage("bindery.store..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.rocksdb..");

  @ArchTest
  static final ArchRule ONLY_RAFT_USES_RATIS =
      noClasses()
          .that()
          .resideOutsideOfPackage("bindery.raft..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.ratis..");

  @ArchTest
  static final ArchRule ONLY_NETWORK_PACKAGES_USE_NETTY =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "bindery.leasequery..",
              "bindery.grpc..",
              "bindery.apiclient..",
              "bindery.http..",
              "bindery.console..",
              "bindery.net..",
              "bindery.kea.ha..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.netty..");

  @ArchTest
  static final ArchRule BENCHMARK_RESULTS_DO_NOT_DEPEND_ON_THE_LOCALE =
      noClasses()
          .that()
          .resideInAPackage("bindery.bench..")
          .should()
          .callMethod(PrintWriter.class, "printf", String.class, Object[].class)
          .because("BenchOutput prints valid JSON in any locale");

  @ArchTest
  static final ArchRule THE_STORE_USES_NO_CLOCK_OR_RANDOMNESS =
      noClasses()
          .that()
          .resideInAPackage("bindery.store..")
          .should()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(
              java.time.Clock.class, java.util.Random.class, java.security.SecureRandom.class);

  /**
   * The simulator replaces the scheduler, and cannot control what bypasses it. The exceptions wait
   * for real sockets, or only limit log lines.
   */
  @ArchTest
  static final ArchRule SIMULATED_CODE_USES_THE_SCHEDULER =
      noClasses()
          .that()
          .resideInAnyPackage(packages(List.of("feeder", "kea", "dhcpd", "feed")))
          .and()
          .haveNameNotMatching(".*\\.(KeaControlSocket|KeaHaClient|RelayVariables)(\\$.*)?")
          .should()
          .accessTargetWhere(
              JavaAccess.Predicates.target(
                  HasName.AndFullName.Predicates.fullNameMatching(
                      ".*\\.(System\\.(nanoTime|currentTimeMillis)|Instant\\.now|InstantSource\\.system"
                          + "|Thread\\.(sleep|join)|wait|notify|notifyAll"
                          + "|(Thread|ThreadPoolExecutor|BackgroundRunner|DaemonThreads)\\.<init>)\\(.*")))
          .because("bindery.base.Scheduler has the clocks, waits and threads");

  @ArchTest
  static final ArchRule ONLY_LEASE_RECORD_CALLS_ITS_CONSTRUCTOR =
      noClasses()
          .that()
          .doNotHaveFullyQualifiedName("bindery.store.row.LeaseRecord")
          .should()
          .callConstructorWhere(
              JavaCall.Predicates.target(
                  HasOwner.Predicates.With.owner(
                      HasName.Predicates.name("bindery.store.row.LeaseRecord"))));

  /** Matches the accessors of the fields of a feeder that concern two hosts. */
  private static final String HOST_FIELDS =
      "Feeder\\$Builder\\.(get|has|set|clear|merge)"
          + "(Host|TakeoverGeneration|FormerGuestId|Grants|LastGrant|Guest)(Or)?(Builder)?\\(.*";

  /** The only class that may build or change each part of a source's row. */
  private static final Map<String, String> OWNERS_IN_SOURCE_ROW =
      Map.ofEntries(
          Map.entry(builderOf("Source"), "source.SourceRecord"),
          Map.entry("(?!" + HOST_FIELDS + ")" + builderOf("Feeder"), "source.FeederRecord"),
          Map.entry(HOST_FIELDS, "source.HostRecord"),
          Map.entry(builderOf("ResyncDifferences"), "source.FeederRecord"),
          Map.entry(builderOf("FeederCoverage"), "source.CoverageRecord"),
          Map.entry(builderOf("FeederClock"), "model.ServerClock"),
          Map.entry(builderOf("Guest"), "model.Guests"));

  private static String builderOf(String message) {
    return message + "(\\$Builder\\..*|\\.(new|to)Builder.*)";
  }

  // Only FeederRecord and its HostRecord can get the nested builders, so only they can let their
  // owners change a row.
  @ArchTest
  static void messagesOfASourceRow_areChangedOnlyByTheirOwners(JavaClasses program) {
    OWNERS_IN_SOURCE_ROW.forEach(
        (members, owner) ->
            noClasses()
                .that(DescribedPredicate.not(inOneOf(GENERATED)))
                .and()
                .doNotHaveFullyQualifiedName("bindery.store." + owner)
                .should()
                .accessTargetWhere(
                    JavaAccess.Predicates.target(
                        HasName.AndFullName.Predicates.fullNameMatching(
                            "bindery\\.log\\.v1\\." + members)))
                .because(owner + " names each change as an event, and keeps the invariants")
                .check(program));
  }

  @ArchTest
  static final ArchRule ONLY_THE_RUNNER_HAS_A_SCHEDULER =
      noClasses()
          .that()
          .doNotBelongToAnyOf(BackgroundRunner.class)
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(
              ScheduledExecutorService.class, ScheduledThreadPoolExecutor.class, Timer.class)
          .orShould()
          .callMethodWhere(callsMethodNamed("new(SingleThread)?Scheduled(Executor|ThreadPool)"))
          .because("a plain scheduler silently ends a task that throws; use BackgroundRunner");

  /** The deadline check of a connection must run on that connection's event loop. */
  @ArchTest
  static final ArchRule EVENT_LOOPS_REPEAT_ONLY_DEADLINE_CHECKS =
      noClasses()
          .that()
          .doNotHaveFullyQualifiedName("bindery.leasequery.tcp.ConnectionHandler")
          .should()
          .callMethodWhere(callsMethodNamed("schedule(AtFixedRate|WithFixedDelay)"))
          .because("BackgroundRunner repeats a task even after it has thrown");

  @ArchTest
  static final ArchRule PRIVATE_MEMBERS_ARE_LISTED_IN_RATIS_INTERNALS =
      noClasses()
          .that()
          .doNotBelongToAnyOf(RatisInternals.class)
          .should()
          .callMethodWhere(callsMethodNamed("(set|trySet)Accessible|privateLookupIn"))
          .because("a node checks that list at startup");

  private static DescribedPredicate<JavaCall<?>> callsMethodNamed(String pattern) {
    return JavaCall.Predicates.target(HasName.Predicates.nameMatching(pattern));
  }

  @ArchTest
  static final ArchRule NO_CYCLES = slices().matching("bindery.(*)..").should().beFreeOfCycles();
}
