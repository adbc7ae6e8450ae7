package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.UserAccounts.Account;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class UserAccountsTest {
  private static final long UID = 1000;
  private static final Account IN_GROUP = new Account("alice", Set.of(1000L, 547L));

  private Optional<Account> inDatabase = Optional.of(IN_GROUP);
  private long nanos;
  private final UserAccounts accounts = new UserAccounts(uid -> inDatabase, () -> nanos);

  // The program id reports an unreachable directory service as "no such user".
  @Test
  void find_databaseNoLongerHasTheUser_returnsTheKnownAccount() throws IOException {
    assertThat(accounts.find(UID)).isEqualTo(IN_GROUP);

    inDatabase = Optional.empty();
    nanos += Duration.ofMinutes(1).toNanos();

    assertThat(accounts.find(UID)).isEqualTo(IN_GROUP);
  }

  @Test
  void find_userHasLeftTheGroup_returnsTheNewGroups() throws IOException {
    assertThat(accounts.find(UID)).isEqualTo(IN_GROUP);

    Account outside = new Account("alice", Set.of(1000L));
    inDatabase = Optional.of(outside);
    nanos += Duration.ofMinutes(1).toNanos();

    assertThat(accounts.find(UID)).isEqualTo(outside);
  }
}
