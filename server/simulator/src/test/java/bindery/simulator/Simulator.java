package bindery.simulator;

import bindery.simulator.day.Day;
import bindery.simulator.day.DayRunner;
import bindery.simulator.judge.Story;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Prints the scores of a range of seeds. */
public final class Simulator {
  private Simulator() {}

  public static void main(String[] arguments) {
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
    for (long seed = Long.parseLong(arguments[1]); seed <= Long.parseLong(arguments[2]); seed++) {
      Story story = new Story();
      System.out.println(seed + "\t" + DayRunner.run(Day.of(seed), story));
      story.lines().stream().filter(line -> line.endsWith("(crash)")).forEach(System.err::println);
    }
  }
}
