package bindery.cli.lookup;

import bindery.base.VisibleText;
import bindery.command.Invocation;
import bindery.lookup.SearchField;
import bindery.v1.FindLeasesRequest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Declares the identifiers that {@code lease find} and {@code lease history} both take. */
abstract class SearchCommand extends LookupCommand {
  private static final Pattern KIND = Pattern.compile("(?s)((?:MAC |hardware |host )?\\S+).*");

  // Several words, because a MAC address or DUID is often pasted with spaces and without quotes.
  @Parameters(
      paramLabel = "VALUE",
      arity = "0..*",
      description =
          "An address (also inside a delegated prefix), a prefix, a client's DUID, a MAC"
              + " address, a line identifier or a host name.")
  private List<String> words = new ArrayList<>();

  private final Map<SearchField, OptionSpec> textOptions = new EnumMap<>(SearchField.class);

  // The order makes the manual list these options after the identifiers.
  @Option(
      names = "--limit",
      order = 1,
      paramLabel = "N",
      defaultValue = "1000",
      description = "Maximum number of results, up to 10000. Default: ${DEFAULT-VALUE}.")
  private int limit;

  @Option(
      names = "--verbose",
      order = 2,
      description = "Lists every way in which the value was read.")
  private boolean isVerbose;

  SearchCommand(Invocation invocation) {
    super(invocation);
  }

  @Spec
  final void addTextOptions(CommandSpec command) {
    for (SearchField field : SearchField.values()) {
      field.textOption().ifPresent(text -> textOptions.put(field, toOption(field, text)));
    }
    textOptions.values().forEach(command::addOption);
  }

  private static OptionSpec toOption(SearchField field, SearchField.TextOption text) {
    return OptionSpec.builder("--" + field.label())
        .type(String.class)
        .paramLabel(text.paramLabel())
        .description(text.description())
        .build();
  }

  private static Optional<String> valueOf(OptionSpec option) {
    return Optional.ofNullable(option.getValue());
  }

  final FindLeasesRequest.Builder toSearch() {
    int keys = givenValues().size();
    if (keys != 1) {
      throw usageError(
          (keys == 0 ? "nothing to search for" : "more than one thing to search for")
              + " (expected one of "
              + String.join(", ", arguments().keySet())
              + "; quote a value that contains spaces)");
    }
    if (limit < 1) {
      throw usageError("--limit " + limit + " (expected 1 or more)");
    }
    FindLeasesRequest.Builder request = FindLeasesRequest.newBuilder().setLimit(limit);
    Optional.ofNullable(value()).ifPresent(request::setAny);
    textOptions.forEach(
        (field, option) -> valueOf(option).ifPresent(text -> field.set(request, text)));
    return request;
  }

  /** Returns each argument that says what to search for, in help order; empty if not given. */
  Map<String, Optional<String>> arguments() {
    Map<String, Optional<String>> arguments = new LinkedHashMap<>();
    arguments.put("VALUE", Optional.ofNullable(value()));
    textOptions.values().forEach(option -> arguments.put(option.longestName(), valueOf(option)));
    return arguments;
  }

  private List<String> givenValues() {
    return arguments().values().stream().flatMap(Optional::stream).toList();
  }

  private @Nullable String value() {
    return words.isEmpty() ? null : String.join(" ", words);
  }

  final void printInterpretations(List<String> interpretations) {
    if (isVerbose) {
      interpretations.forEach(text -> printMessage("searched for " + VisibleText.of(text)));
    }
  }

  /** Names what matched, or else the value and the kinds of identifier that were tried. */
  final String subject(List<String> interpretations, List<String> matched) {
    if (!matched.isEmpty() || interpretations.size() == 1) {
      return VisibleText.of(String.join(" or ", matched.isEmpty() ? interpretations : matched));
    }
    return VisibleText.of(givenValues().get(0))
        + interpretations.stream()
            .map(text -> KIND.matcher(text).replaceFirst("$1"))
            .distinct()
            .collect(Collectors.joining(", ", " (as ", ")"));
  }
}
