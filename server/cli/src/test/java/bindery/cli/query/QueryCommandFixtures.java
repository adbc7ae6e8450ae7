package bindery.cli.query;

import static bindery.cli.OneShotLeasequeryServer.reply;
import static bindery.wire.MessageBuilder.message;
import static bindery.wire.MessageBuilder.options;

import bindery.cli.CommandRun;
import bindery.model.Duid;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Provides DUIDs, canned leasequery answers and a command runner for tests of {@code bindery
 * query}.
 */
final class QueryCommandFixtures {
  static final String REQUESTOR = "000300010a0b";
  static final String CLIENT_A = "00030001000000000001";
  static final String CLIENT_B = "00030001000000000002";
  static final String RELAY = "0003000102005e1000aa";

  private QueryCommandFixtures() {}

  /** Builds a binding with one address, whose client was last seen {@code age} seconds ago. */
  static MessageBuilder binding(String client, long age, String address, long valid) {
    return options()
        .clientId(Duid.parse(client))
        .option(46, options().uint32(age))
        .iaAddress(address, valid, valid);
  }

  /** Returns a responder that sends a complete answer with the bindings. */
  static Function<LeaseQuery, List<MessageBuilder>> answerWith(MessageBuilder... bindings) {
    return query -> {
      List<MessageBuilder> messages = new ArrayList<>();
      messages.add(reply(query).option(45, bindings[0]));
      for (int i = 1; i < bindings.length; i++) {
        messages.add(message(17, query.transactionId()).option(45, bindings[i]));
      }
      messages.add(message(16, query.transactionId()));
      return messages;
    };
  }

  /** Builds a REPLY with only a status code. */
  static List<MessageBuilder> status(LeaseQuery query, int code) {
    return List.of(reply(query).option(13, options().uint16(code)));
  }

  /** Runs the command with the given standard input. */
  static CommandRun query(String input, String... arguments) {
    String[] all = Arrays.copyOf(arguments, arguments.length + 2);
    all[arguments.length] = "--duid";
    all[arguments.length + 1] = REQUESTOR;
    return CommandRun.with(Map.of(), input, all);
  }
}
