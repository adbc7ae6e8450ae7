package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.admin.health.HealthCheck;
import bindery.admin.health.HealthCheck.CheckType;
import bindery.v1.CheckStatus;
import bindery.v1.StatusResponse;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.TextFormat;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ApiStatusJsonTest {
  private static final String ADDRESS = "2001:db8::7";

  private static JsonNode render(AccessDecision access) throws Exception {
    String text =
        """
        cluster_time_millis: 9000
        cluster_status { reason: "near ADDRESS" }
        warnings: "near ADDRESS"
        sources {
          name: "kea1" last_item_millis: 8000 last_lease_millis: 5000 long_running: true
          feeders { address: "ADDRESS" last_address: "ADDRESS" }
        }
        sources { name: "kea2" }
        """;
    StatusResponse status =
        TextFormat.parse(text.replace("ADDRESS", ADDRESS), StatusResponse.class);
    CheckStatus check = HealthCheck.failed(CheckType.START, "near " + ADDRESS).toProto();
    InetSocketAddress http = new InetSocketAddress(InetAddress.getLoopbackAddress(), 5472);
    return new ApiStatusJson(status, List.of(check), http, access).render();
  }

  @Test
  void render_hidesLeaseDataOnlyFromOthers() throws Exception {
    String allowed = render(AccessDecision.allow()).toString();

    assertThat(allowed).contains(ADDRESS);
    assertThat(render(AccessDecision.deny("no user")))
        .hasToString(allowed.replace(ADDRESS, LeaseDataMask.HIDDEN));
  }

  @Test
  void render_derivesReadinessAndAges() throws Exception {
    JsonNode json = render(AccessDecision.allow());

    assertThat(json.findValuesAsText("ready")).containsExactly("false");
    assertThat(json.findValuesAsText("quiet_millis")).containsExactly("1000", "-1");
    assertThat(json.findValuesAsText("lease_millis")).containsExactly("4000", "-1");
    assertThat(json.findValuesAsText("long_running")).containsExactly("true", "false");
  }
}
