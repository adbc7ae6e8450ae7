package bindery.kea.ha;

import bindery.kea.lease.RelayVariables;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a pair in which only the first server and its feeder have binding variables. */
@Tag("slow")
final class HaBindingVariablesTest extends SimulatedPairTestBase {
  HaBindingVariablesTest(@TempDir Path directory) {
    super(directory);
    ArrayNode definitions = JsonNodeFactory.instance.arrayNode();
    definitions
        .addObject()
        .put("name", "line")
        .put("source", "query")
        .put("expression", "hexstring(relay6[0].option[37].hex, '')");
    feeder(0).variables = RelayVariables.of(definitions);
  }

  @Test
  void outdatedVariables_doNotUndoARenewalAtTheOtherServer() {
    SimulatedLease renewed = lease(1, 0).withLine(2);
    bothHold(renewed.withVariableLine(1));
    feeder(1).receive(false, renewed.withVariableLine(1));
    assertLeases(renewed);

    reconcile(0);

    assertLeases(renewed);
  }

  @ParameterizedTest
  @CsvSource({"1, true, 2", "1, false, 1", "2, true, 1"})
  void importedLine_isCorrectedUnlessAnotherServerCanWrite(
      int urls, boolean isSingleWriter, int line) {
    SimulatedLease imported = lease(1, 0);
    grant(imported);
    bothHold(imported.withVariableLine(2));
    RelayVariables variables = feeder(0).variables;
    feeder(1).kill();
    servers.subList(urls, 2).clear();

    startFeeder(0, /* losesState= */ true);
    feeder(0).variables = isSingleWriter ? variables.withSingleWriter() : variables;

    assertLeases(imported.withLine(line));
  }

  @Test
  void variablesOfAMissedRequest_moveTheLease() {
    grant(lease(1, 100).withVariableLine(1));
    SimulatedLease requested = lease(1, 0);
    bothHold(requested.withVariableLine(2));

    reconcile(0);

    assertLeases(requested.withLine(2));
  }

  @Test
  void variablesOfAnOlderLease_moveTheLeaseBack() {
    grant(lease(1, 0).withLine(3).withVariableLine(3));
    SimulatedLease older = lease(1, 100);
    bothHold(older.withVariableLine(2));

    reconcile(0);

    assertLeases(older.withLine(2));
  }
}
