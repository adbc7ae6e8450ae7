package bindery.base;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds a user's name and groups with the program {@code id}, which also asks directory services
 * such as LDAP. Java has no API for another user's groups.
 *
 * <p>A result is kept for 5 s, and for longer while {@code id} fails or does not find the user, so
 * that an outage of the directory locks out no known user. Not thread-safe.
 */
final class UserAccounts {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration AGE_MAX = Duration.ofSeconds(5);
  private static final int KEPT_MAX = 1_000;
  private static final int OUTPUT_BYTES_MAX = 1 << 20;
  private static final Pattern OUTPUT = Pattern.compile("uid=\\d+\\((.+?)\\) gid=.* groups=(.*)");
  private static final Pattern GROUP = Pattern.compile("(?:^|,)(\\d+)");

  /** A user's name and group IDs. A user ID without an account is its own name, in no group. */
  record Account(String name, Set<Long> groups) {}

  private record Result(Optional<Account> account, String failure, long nanos) {}

  /** Asks the host's user database. The result is empty if that does not have the user. */
  interface Lookup {
    Optional<Account> find(long uid) throws IOException;
  }

  private final Map<Long, Result> results = new HashMap<>();
  private final Lookup lookup;
  private final LongSupplier nanoTime;

  UserAccounts() {
    this(UserAccounts::runId, System::nanoTime);
  }

  UserAccounts(Lookup lookup, LongSupplier nanoTime) {
    this.lookup = lookup;
    this.nanoTime = nanoTime;
  }

  /** Returns the account of a user ID. Blocks for at most 5 s. */
  Account find(long uid) throws IOException {
    Result result = results.get(uid);
    if (result == null || nanoTime.getAsLong() - result.nanos() > AGE_MAX.toNanos()) {
      Optional<Account> known = result == null ? Optional.empty() : result.account();
      try {
        Account account =
            lookup.find(uid).or(() -> known).orElse(new Account(Long.toString(uid), Set.of()));
        result = new Result(Optional.of(account), "", nanoTime.getAsLong());
      } catch (IOException e) {
        result = new Result(known, String.valueOf(e.getMessage()), nanoTime.getAsLong());
      }
      if (results.size() >= KEPT_MAX) {
        results.clear();
      }
      results.put(uid, result);
    }
    if (result.account().isEmpty()) {
      throw new IOException("cannot find the groups of user " + uid + ": " + result.failure());
    }
    return result.account().get();
  }

  private static Optional<Account> runId(long uid) throws IOException {
    ProcessBuilder command =
        new ProcessBuilder("id", Long.toString(uid)).redirectError(ProcessBuilder.Redirect.DISCARD);
    command.environment().put("LC_ALL", "C");
    Process id = command.start();
    var unused =
        id.onExit()
            .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .exceptionally(late -> id.destroyForcibly());
    String text;
    try (InputStream output = id.getInputStream()) {
      text = new String(output.readNBytes(OUTPUT_BYTES_MAX), StandardCharsets.UTF_8);
    }
    // It exits with 1 if the user or one of its groups has no name.
    if (id.onExit().join().exitValue() > 1) {
      throw new IOException("id failed, or took more than " + TIMEOUT.toSeconds() + " s");
    }
    Matcher fields = OUTPUT.matcher(text);
    if (!fields.lookingAt()) {
      return Optional.empty();
    }
    Set<Long> groups =
        GROUP
            .matcher(fields.group(2))
            .results()
            .map(group -> Long.valueOf(group.group(1)))
            .collect(Collectors.toSet());
    return Optional.of(new Account(fields.group(1), groups));
  }
}
