package bindery.cli.hosts;

import bindery.argument.ArgumentConverters;
import bindery.command.CommandRunner;
import bindery.command.EnvDefaultProvider;
import bindery.command.Invocation;
import bindery.node.config.NodeSettings;
import bindery.tls.TlsFiles;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** Builds the variables of a client of the cluster, in a form that systemd and a shell can read. */
final class EnvironmentFile {
  private static final Pattern VARIABLE = Pattern.compile("[A-Z][A-Z0-9_]*");
  private static final Pattern UNQUOTED = Pattern.compile("[A-Za-z0-9_.,:/@+=-]*");
  private static final String CA = "BINDERY_CA";
  private static final String CERT = "BINDERY_CERT";
  private static final String KEY = "BINDERY_KEY";

  private final Map<String, String> variables = new LinkedHashMap<>();

  /** Starts with the variables that connect to the nodes. */
  EnvironmentFile(List<NodeProgram> nodes, TlsFiles tls) {
    set("BINDERY_SERVER", NodeProgram.servers(nodes, NodeSettings.API_LISTEN));
    set(CA, tls.ca().toString());
    set(CERT, tls.certificate().toString());
    set(KEY, tls.key().toString());
  }

  void set(String name, String value) {
    variables.put(name, value);
  }

  Optional<String> find(String name) {
    return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
  }

  /** Sets the operator's variables, and reports those that the command would ignore or refuse. */
  void setAll(DescriptionValue settings, Function<Invocation, CommandLine> command) {
    Map<String, String> added = new LinkedHashMap<>();
    settings
        .entries()
        .forEach(
            (name, value) -> {
              if (!VARIABLE.matcher(name).matches()) {
                settings.addProblem(
                    name + " is no variable (expected a name such as BINDERY_SERVER)");
                return;
              }
              String text = read(value);
              boolean isPath = Set.of(CA, CERT, KEY, BackupProgram.DIRECTORY).contains(name);
              added.put(name, isPath ? settings.absolutePath(name, text).toString() : text);
            });
    if (!added.isEmpty()) {
      check(added, settings, command);
    }
    variables.putAll(added);
  }

  private static String read(DescriptionValue value) {
    List<JsonNode> parts = value.node().isArray() ? value.items() : List.of(value.node());
    return parts.stream()
        .flatMap(part -> value.with(part).text("a text on one line, or a list").stream())
        .collect(Collectors.joining(","));
  }

  private static void check(
      Map<String, String> added,
      DescriptionValue settings,
      Function<Invocation, CommandLine> command) {
    CommandLine line = command.apply(new Invocation(added, InputStream.nullInputStream(), false));
    EnvDefaultProvider defaults = new EnvDefaultProvider(added);
    ArgumentConverters.register(line);
    CommandRunner.configureParser(line);
    defaults.install(line);
    defaults.unknownVariableWarnings(line, Set.of()).forEach(settings::addProblem);
    line.getCommandSpec().parser().collectErrors(true);
    for (Exception error : line.parseArgs().errors()) {
      // The service gives the required arguments.
      if (!(error instanceof CommandLine.MissingParameterException)) {
        settings.addProblem(String.valueOf(error.getMessage()));
      }
    }
  }

  TlsFiles tlsFiles() {
    return new TlsFiles(path(CA), path(CERT), path(KEY));
  }

  private Path path(String name) {
    return Path.of(find(name).orElseThrow());
  }

  /** Returns one line for each variable, after the prefix. */
  String format(String prefix) {
    StringBuilder text = new StringBuilder(Program.HEADER);
    variables.forEach((name, value) -> text.append(prefix + name + "=" + quote(value) + "\n"));
    return text.toString();
  }

  // Double quotes have the same rules in systemd and in a shell.
  private static String quote(String value) {
    return UNQUOTED.matcher(value).matches()
        ? value
        : '"' + value.replaceAll("[\"\\\\$`]", "\\\\$0") + '"';
  }
}
