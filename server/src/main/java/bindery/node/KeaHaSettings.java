package bindery.node;

import bindery.cli.KeaHaOption;
import bindery.kea.ha.HaOptions;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The options of the section {@code kea-ha}, in the order of the sample file: what {@link
 * KeaHaOption} says of them, and how a file writes their values.
 */
final class KeaHaSettings {
  private static final SettingType<Path> FILE =
      new SettingType<>(
          "a file, such as /etc/kea/kea-dhcp6.conf",
          SettingType.Shape.ONE,
          SettingType.PATH.parser());

  private static final SettingType<List<URI>> URLS =
      new SettingType<>(
          "URLs such as http://127.0.0.1:8005/, several with commas",
          SettingType.Shape.LIST,
          KeaHaSettings::parseUrls);

  private static final SettingType<String> USER =
      new SettingType<>("a name without a colon", SettingType.Shape.ONE, KeaHaSettings::parseUser);

  static final Setting<InetSocketAddress> LISTEN =
      Setting.withoutDefault(
          key(KeaHaOption.LISTEN),
          SettingType.ENDPOINT_ADDRESS,
          KeaHaOption.LISTEN.usual().orElseThrow(),
          KeaHaOption.LISTEN.meaning(KeaHaSettings::key)
              + ", if this node is to pose as a backup server of Kea's high availability"
              + " and feed what it is told, as bindery feed kea-ha does. Best on Kea's own host:"
              + " Kea waits 10s for each request to a host that does not answer, while one whose"
              + " node is stopped refuses at once. Without one: nowhere.");

  static final Setting<List<URI>> URLS_OF_KEA =
      Setting.withoutDefault(
          key(KeaHaOption.KEA),
          URLS,
          "[ \"http://127.0.0.1:8005/\" ]",
          KeaHaOption.KEA.meaning(KeaHaSettings::key) + " Needed with kea-ha.listen.");

  static final Setting<String> SOURCE =
      Setting.of(
          "kea-ha.source",
          SettingType.TEXT_NAME,
          "kea",
          "The source that is fed: the name of that Kea, or of the pair. The feeder's name within"
              + " it is the node's.");

  static final Setting<Path> CONFIG =
      setting(KeaHaOption.CONFIGURATION, FILE, "/etc/kea/kea-dhcp6.conf");

  static final Setting<Path> CONTROL_SOCKET =
      setting(KeaHaOption.CONTROL_SOCKET, FILE, "/run/kea/kea6-ctrl-socket");

  static final Setting<Duration> ACK_WITHIN =
      setting(
          KeaHaOption.ACK_WITHIN,
          SettingType.time("10ms", HaOptions.ACK_WITHIN_MAX.toSeconds() + "s"));

  static final Setting<Duration> RECONCILE_EVERY =
      setting(KeaHaOption.RECONCILE_EVERY, SettingType.time("1s", "365d"));

  static final Setting<Integer> PAGE =
      setting(KeaHaOption.PAGE, SettingType.count(1, HaOptions.PAGE_LEASES_MAX));

  static final Setting<String> ASKED_USER = setting(KeaHaOption.USER, USER, "kea1");

  static final Setting<Path> ASKED_PASSWORD =
      setting(KeaHaOption.PASSWORD_FILE, FILE, "/etc/bindery/kea1.password");

  static final Setting<String> SHOWN_USER = setting(KeaHaOption.KEA_USER, USER, "bindery");

  static final Setting<Path> SHOWN_PASSWORD =
      setting(KeaHaOption.KEA_PASSWORD_FILE, FILE, "/etc/bindery/bindery.password");

  static final Setting<Path> CERTIFICATE =
      setting(KeaHaOption.CERTIFICATE, FILE, "/etc/bindery/kea-ha.crt");

  static final Setting<Path> KEY = setting(KeaHaOption.KEY, FILE, "/etc/bindery/kea-ha.key");

  static final Setting<Path> CLIENT_AUTHORITY =
      setting(KeaHaOption.CLIENT_AUTHORITY, FILE, "/etc/bindery/kea-ca.crt");

  static final Setting<Path> KEA_AUTHORITY =
      setting(KeaHaOption.KEA_AUTHORITY, FILE, "/etc/bindery/kea-ca.crt");

  /** All of them. */
  static final List<Setting<?>> ALL =
      List.of(
          LISTEN,
          URLS_OF_KEA,
          SOURCE,
          CONFIG,
          CONTROL_SOCKET,
          ACK_WITHIN,
          RECONCILE_EVERY,
          PAGE,
          ASKED_USER,
          ASKED_PASSWORD,
          SHOWN_USER,
          SHOWN_PASSWORD,
          CERTIFICATE,
          KEY,
          CLIENT_AUTHORITY,
          KEA_AUTHORITY);

  private KeaHaSettings() {}

  private static String key(KeaHaOption option) {
    return "kea-ha." + option.key();
  }

  private static <T> Setting<T> setting(KeaHaOption option, SettingType<T> type) {
    return Setting.of(
        key(option), type, option.usual().orElseThrow(), option.meaning(KeaHaSettings::key));
  }

  private static <T> Setting<T> setting(KeaHaOption option, SettingType<T> type, String example) {
    return Setting.withoutDefault(key(option), type, example, option.meaning(KeaHaSettings::key));
  }

  private static List<URI> parseUrls(String text) {
    List<URI> urls = new ArrayList<>();
    Problems.readList(text, part -> urls.add(HaOptions.url(part.strip())));
    return List.copyOf(urls);
  }

  private static String parseUser(String text) {
    if (text.isEmpty() || text.indexOf(':') >= 0) {
      throw new IllegalArgumentException("no user");
    }
    return text;
  }
}
