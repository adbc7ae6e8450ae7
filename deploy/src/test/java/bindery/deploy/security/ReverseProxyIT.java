package bindery.deploy.security;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.network.Http;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's nginx configuration in front of a node without TLS. */
final class ReverseProxyIT {
  private static final Path PAGE = Path.of("..", "docs", "reference", "status.md");
  private static final String NGINX =
      System.getenv().getOrDefault("NGINX_ROOT", "/var/cache/bindery/nginx") + "/usr/sbin/nginx";
  private static final String LOOKUP = "/api/v1/leases?q=2001:db8::1";

  // Newer versions of nginx use HTTP/1.1 by default. The node would recognize HTTP/1.0 as a proxy.
  private static final String MAIN_CONFIG =
      """
      daemon off;
      master_process off;
      user nobody nogroup;
      pid nginx.pid;
      events {}
      http {
        access_log off;
        client_body_temp_path temp;
        proxy_temp_path temp;
        fastcgi_temp_path temp;
        uwsgi_temp_path temp;
        scgi_temp_path temp;
        proxy_http_version 1.1;
        %s
      }
      """;

  @TempDir private Path directory = Path.of("");

  @Test
  void nginx_configuredAsDocumented_passesOnlyHealthAndMetrics() throws Exception {
    try (Node node = Node.onLoopback(PackagedProgram.unpack(directory), directory)) {
      node.start().awaitReady();
      assertThat(node.httpStatus(LOOKUP)).isEqualTo(200);
      String proxy = "127.0.0.1:" + Ports.freeBase();
      String server =
          documentedServer()
              .replace("10.0.0.1:8472", proxy)
              .replace("127.0.0.1:5472", node.httpAddress());

      try (RestartableProcess nginx = nginx(server)) {
        start(nginx, proxy);
        for (String path : List.of("/readyz?verbose", "/queryz", "/queryz?quorum", "/metrics")) {
          assertThat(Http.status(proxy, path)).as(path).isEqualTo(node.httpStatus(path));
        }
        for (String path : List.of("/", "/status.json", "/lookup/leases", LOOKUP)) {
          assertThat(Http.status(proxy, path)).as(path).isEqualTo(404);
        }
      }

      // The header alone must deny access, because that hides lease data in the health checks.
      try (RestartableProcess nginx = nginx(server.replace("|metrics", "|api/v1/leases"))) {
        start(nginx, proxy);
        assertThat(Http.status(proxy, LOOKUP)).isEqualTo(403);
      }
    }
  }

  private static String documentedServer() throws IOException {
    Matcher block = Pattern.compile("(?s)```nginx\n(.*?)```").matcher(Files.readString(PAGE));
    assertThat(block.find()).as("an nginx block in %s", PAGE).isTrue();
    return block.group(1);
  }

  private RestartableProcess nginx(String server) throws IOException {
    Path config = Files.writeString(directory.resolve("nginx.conf"), MAIN_CONFIG.formatted(server));
    List<String> command =
        List.of(NGINX, "-e", "stderr", "-p", directory.toString(), "-c", config.toString());
    return new RestartableProcess("nginx", command, Map.of(), directory.resolve("nginx.log"));
  }

  private static void start(RestartableProcess nginx, String address) {
    nginx.start();
    nginx.awaitCondition("a forwarded request", () -> Http.status(address, "/livez") == 200);
  }
}
