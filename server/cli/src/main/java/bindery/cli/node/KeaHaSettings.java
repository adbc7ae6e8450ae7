package bindery.cli.node;

import bindery.kea.config.KeaRequirement;
import bindery.kea.ha.options.CommitWait;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.KeaHaOption;
import bindery.node.config.ConfigProblems;
import bindery.node.config.ConfigValues;
import bindery.node.config.Setting;
import bindery.node.config.SettingGroup;
import bindery.node.config.SettingType;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Declares the options of the {@code kea-ha} section, in sample file order. Keys, defaults and help
 * come from {@link KeaHaOption}; this class adds the value types.
 */
final class KeaHaSettings {
  static final SettingGroup GROUP = new SettingGroup();

  private static final SettingType<List<URI>> URL_LIST =
      new SettingType<>(
          "comma-separated URLs such as http://127.0.0.1:8005/",
          SettingType.Shape.LIST,
          KeaHaSettings::parseUrls);

  private static final SettingType<String> USER_NAME =
      new SettingType<>(
          "a user name without a colon", SettingType.Shape.SCALAR, KeaHaSettings::parseUser);

  static final Setting<InetSocketAddress> LISTEN =
      GROUP.withoutDefault(
          key(KeaHaOption.LISTEN),
          SettingType.LISTEN_ADDRESS,
          KeaHaOption.LISTEN.defaultValue().orElseThrow(),
          "Address on which this node receives lease updates as a Kea HA backup server, like"
              + " bindery feed kea-ha. Not for production: while the node is frozen or unreachable, Kea"
              + " queues its updates in memory without limit. Disabled if unset.");

  static final Setting<List<URI>> KEA_URLS =
      GROUP.withoutDefault(
          key(KeaHaOption.KEA),
          URL_LIST,
          "[ \"http://127.0.0.1:8005/\" ]",
          KeaHaOption.KEA.description(KeaHaSettings::key) + " Required with kea-ha.listen.");

  static final Setting<String> SOURCE =
      GROUP.of(
          "kea-ha.source",
          SettingType.NAME,
          "kea",
          "Source name for the leases of this Kea server or HA pair. The node's name is used as the"
              + " feeder name.");

  static final Setting<Path> CONFIG =
      setting(KeaHaOption.CONFIGURATION, SettingType.FILE, "/etc/kea/kea-dhcp6.conf");

  static final Setting<Path> CONTROL_SOCKET =
      setting(KeaHaOption.CONTROL_SOCKET, SettingType.FILE, "/run/kea/kea6-ctrl-socket");

  static final Setting<Set<KeaRequirement>> ACCEPT =
      setting(
          KeaHaOption.ACCEPT,
          new SettingType<>(
              "comma-separated names of checks",
              SettingType.Shape.LIST,
              KeaHaSettings::parseChecks),
          "[ store-extended-info ]");

  static final Setting<CommitWait> WAIT_FOR_COMMIT =
      setting(KeaHaOption.WAIT_FOR_COMMIT, SettingType.choice(CommitWait.class));

  static final Setting<Duration> ACK_WITHIN =
      setting(
          KeaHaOption.ACK_WITHIN,
          SettingType.duration("10ms", HaOptions.ACK_WITHIN_MAX.toSeconds() + "s"));

  static final Setting<Duration> RECONCILE_EVERY =
      setting(KeaHaOption.RECONCILE_EVERY, SettingType.duration("1s", "365d"));

  static final Setting<Integer> PAGE =
      setting(KeaHaOption.PAGE, SettingType.count(1, HaOptions.PAGE_LEASES_MAX));

  static final Setting<String> INBOUND_USER = setting(KeaHaOption.USER, USER_NAME, "kea1");

  static final Setting<Path> INBOUND_PASSWORD_FILE =
      setting(KeaHaOption.PASSWORD_FILE, SettingType.FILE, "/etc/bindery/kea1.password");

  static final Setting<String> OUTBOUND_USER = setting(KeaHaOption.KEA_USER, USER_NAME, "bindery");

  static final Setting<Path> OUTBOUND_PASSWORD_FILE =
      setting(KeaHaOption.KEA_PASSWORD_FILE, SettingType.FILE, "/etc/bindery/bindery.password");

  static final Setting<Path> CERTIFICATE =
      setting(KeaHaOption.CERTIFICATE, SettingType.FILE, "/etc/bindery/kea-ha.crt");

  static final Setting<Path> KEY =
      setting(KeaHaOption.KEY, SettingType.FILE, "/etc/bindery/kea-ha.key");

  static final Setting<Path> CLIENT_CA =
      setting(KeaHaOption.CLIENT_AUTHORITY, SettingType.FILE, "/etc/bindery/kea-ca.crt");

  static final Setting<Path> KEA_CA =
      setting(KeaHaOption.KEA_AUTHORITY, SettingType.FILE, "/etc/bindery/kea-ca.crt");

  private KeaHaSettings() {}

  static boolean isSet(KeaHaOption option, ConfigValues values) {
    return GROUP.all().stream()
        .anyMatch(setting -> setting.key().equals(key(option)) && values.isSet(setting));
  }

  static String key(KeaHaOption option) {
    return "kea-ha." + option.key();
  }

  private static <T> Setting<T> setting(KeaHaOption option, SettingType<T> type) {
    return GROUP.of(
        key(option),
        type,
        option.defaultValue().orElseThrow(),
        option.description(KeaHaSettings::key));
  }

  private static <T> Setting<T> setting(KeaHaOption option, SettingType<T> type, String example) {
    return GROUP.withoutDefault(key(option), type, example, option.description(KeaHaSettings::key));
  }

  private static List<URI> parseUrls(String text) {
    List<URI> urls = new ArrayList<>();
    ConfigProblems.readList(text, part -> urls.add(HaOptions.parseUrl(part.strip())));
    return List.copyOf(urls);
  }

  private static Set<KeaRequirement> parseChecks(String text) {
    Set<KeaRequirement> checks = EnumSet.noneOf(KeaRequirement.class);
    ConfigProblems.readList(text, part -> checks.add(KeaRequirement.parse(part)));
    return checks;
  }

  private static String parseUser(String text) {
    if (text.isEmpty() || text.indexOf(':') >= 0) {
      throw new IllegalArgumentException("not a valid user name");
    }
    return text;
  }
}
