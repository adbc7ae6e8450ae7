package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.raft.TestCluster;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CommandMessageTest {
  @Test
  void encodeWithTimestamp_parsesToCommandWithTimestamp() throws Exception {
    Command command = TestCluster.link("a");
    CommandMessage message = new CommandMessage(command, command.toByteArray());
    long timestamp = 1_795_449_600_123L;
    Command parsed =
        Command.parseFrom(message.encodeWithTimestamp(timestamp).asReadOnlyByteBuffer());
    assertThat(parsed).isEqualTo(message.withTimestamp(timestamp));
    assertThat(parsed.getProposedAtMillis()).isEqualTo(timestamp);
    assertThat(parsed.getPutLink()).isEqualTo(command.getPutLink());
  }

  @Test
  void nextTimestamp_wallClockStepsBack_doesNotDecrease() {
    AtomicLong now = new AtomicLong(5_000);
    InstantSource wall = () -> Instant.ofEpochMilli(now.get());
    LeaderClock clock = new LeaderClock(wall);
    assertThat(clock.nextTimestamp()).isEqualTo(5_000);
    now.set(4_000);
    assertThat(clock.nextTimestamp()).isEqualTo(5_000);
    now.set(5_001);
    assertThat(clock.nextTimestamp()).isEqualTo(5_001);
  }
}
