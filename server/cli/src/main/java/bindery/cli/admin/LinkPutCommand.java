package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.Confirmation;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.UpdateLimits;
import bindery.v1.Link;
import bindery.v1.PutLinkResponse;
import bindery.v1.SourceInterfaceId;
import bindery.v1.SourceSubnet;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery link put}, which creates or replaces a link. */
@Command(
    name = "put",
    description = {
      "Creates a link, or completely replaces the link of that name. Bindings are then reassigned"
          + " to links by their relay data or subnet.",
      "On a terminal, it asks before it removes anything from an existing link.",
      LinkGroup.UNKNOWN_OUTCOME_HELP
    },
    footer = {
      "",
      "Example: bindery link put access-7 2001:db8:a::/64 --pool 3fff:a00::/32 --alias fe80::7"
          + " --subnet kea:1024"
    },
    mixinStandardHelpOptions = true)
public final class LinkPutCommand extends BaseCommand {
  private static final Pattern SUBNET = Pattern.compile("(.+):([0-9]{1,10})");
  private static final Pattern INTERFACE_ID =
      Pattern.compile("([^:]+):(?:0x((?:\\p{XDigit}{2})++)|((?!0x).+))");

  @Mixin private ApiArguments api = new ApiArguments();

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description =
          "Name of the link: 1.."
              + UpdateLimits.LINK_NAME_MAX
              + " printable characters, no spaces.")
  private String name = "";

  @Parameters(index = "1..*", paramLabel = "PREFIX", description = "On-link prefixes.")
  // Strings, because picocli would report an unconvertible value here as a surplus argument.
  private List<String> prefixes = new ArrayList<>();

  @Option(
      names = "--pool",
      paramLabel = "PREFIX",
      split = ",",
      description =
          "Prefix delegation pool of the link. Needed if the DHCPv6 server reports neither relay"
              + " data nor subnet IDs, like ISC dhcpd. Repeatable.")
  private List<Ipv6Prefix> pools = new ArrayList<>();

  @Option(
      names = "--alias",
      paramLabel = "ADDR",
      split = ",",
      description =
          "Additional link-address that identifies the link, such as a link-local address."
              + " Repeatable.")
  private List<Ipv6Address> aliases = new ArrayList<>();

  @Option(
      names = "--subnet",
      paramLabel = "SOURCE:ID",
      split = ",",
      description = "Subnet ID that a source uses for the link. Repeatable.")
  private List<String> subnets = new ArrayList<>();

  @Option(
      names = "--interface-id",
      paramLabel = "SOURCE:ID",
      description =
          "Interface-id by which a source chooses the link, as text or as 0x and hexadecimal digits."
              + " Needs a --subnet of that source. Repeatable.")
  private List<String> interfaceIds = new ArrayList<>();

  @Option(
      names = "--expected-version",
      paramLabel = "N",
      description =
          "Changes the link only if its current version is N. With 0, the link must not exist yet.")
  private @Nullable Long expectedVersion;

  @Mixin private final Confirmation confirmation;

  public LinkPutCommand(Invocation invocation) {
    confirmation = new Confirmation(invocation);
  }

  @Override
  public Integer call() throws CommandException, InterruptedException {
    Link.Builder link = Link.newBuilder().setName(name);
    prefixes.forEach(prefix -> link.addPrefixes(LinkFormatter.toProto(parsePrefix(prefix))));
    pools.forEach(pool -> link.addPools(LinkFormatter.toProto(pool)));
    aliases.forEach(alias -> link.addAliases(LinkFormatter.toProto(alias)));
    subnets.forEach(subnet -> link.addSubnets(parseSubnet(subnet)));
    interfaceIds.forEach(id -> link.addInterfaceIds(parseInterfaceId(id)));
    if (prefixes.isEmpty() && pools.isEmpty() && aliases.isEmpty()) {
      throw usageError(
          "the link has no prefix or address (expected a prefix, --pool or --alias, such as:"
              + " bindery link put access-7 2001:db8:a::/64)");
    }
    OptionalLong expected =
        expectedVersion == null ? OptionalLong.empty() : OptionalLong.of(expectedVersion);
    PutLinkResponse response;
    try (ServerList servers = api.servers()) {
      new PromptContext(confirmation, servers, api.timeout(), err())
          .promptIfRequired(context -> new LinkPrompt(context).confirmReplacement(link.build()));
      response = new LinkClient(servers, api.timeout()).put(link.build(), expected);
    } catch (ApiException e) {
      throw ApiErrors.ofChange(e, "bindery link list");
    }
    printMessage(
        "link "
            + name
            + ": version "
            + response.getLink().getVersion()
            + ", "
            + LinkFormatter.describeMoved(response.getBindingsMoved(), response.getJob()));
    return ExitCode.OK.number();
  }

  private Ipv6Prefix parsePrefix(String text) {
    try {
      return Ipv6Prefix.parse(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(commandLine(), "PREFIX: " + e.getMessage(), e);
    }
  }

  private SourceInterfaceId parseInterfaceId(String text) {
    Matcher matcher = INTERFACE_ID.matcher(text);
    if (!matcher.matches()) {
      throw usageError(
          "--interface-id " + text + " (expected SOURCE:ID, such as kea:vlan5 or kea:0x0005)");
    }
    return SourceInterfaceId.newBuilder()
        .setSource(matcher.group(1))
        .setInterfaceId(
            matcher.group(2) == null
                ? ByteString.copyFromUtf8(matcher.group(3))
                : ByteString.fromHex(matcher.group(2)))
        .build();
  }

  private SourceSubnet parseSubnet(String text) {
    Matcher matcher = SUBNET.matcher(text);
    if (!matcher.matches() || Long.parseLong(matcher.group(2)) > UpdateLimits.SUBNET_ID_MAX) {
      throw usageError(
          "--subnet %s (expected SOURCE:ID, such as kea:1024; ids are 0..%s)"
              .formatted(text, UpdateLimits.SUBNET_ID_MAX));
    }
    return SourceSubnet.newBuilder()
        .setSource(matcher.group(1))
        .setSubnetId(Long.parseLong(matcher.group(2)))
        .build();
  }
}
