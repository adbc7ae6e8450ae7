package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.v1.FindLeasesRequest;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeaseHolder;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import bindery.v1.UnknownInterval;
import bindery.v1.VacantInterval;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the HTTP API reads a query, and how certain it calls a result. */
final class HttpApiTest {
  @Test
  void query_isDecoded() {
    assertThat(HttpApiQuery.parseLeases("match=a;b%2Bc+d&limit=5&expired=true"))
        .isEqualTo(
            FindLeasesRequest.newBuilder()
                .setMatch("a;b+c d")
                .setLimit(5)
                .setIncludeExpired(true)
                .build());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                | nothing to search for
          q=a&hostname=b    | more than one thing
          q=a&time=now      | unknown parameter "time"
          match=a           | unknown parameter "match"
          q=a&at=           | at is empty
          q=a&q=b           | q is repeated
          q=a&limit=0       | limit is "0"
          q=a&limit=many    | limit is "many"
          q=%zz             | invalid query string
          """)
  void query_thatCouldChangeTheQuestion_isRefused(String query, String message) {
    assertThatThrownBy(() -> HttpApiQuery.parseHistory(query)).hasMessageContaining(message);
  }

  @Test
  void query_withoutKey_listsTheParameters() {
    String exact = "q, remote_id, interface_id, subscriber_id, hostname";

    assertThatThrownBy(() -> HttpApiQuery.parseHistory(""))
        .hasMessage("nothing to search for (expected one of " + exact + ")");
    assertThatThrownBy(() -> HttpApiQuery.parseLeases(""))
        .hasMessage("nothing to search for (expected one of " + exact + ", match, relay)");
  }

  private static JsonNode parse(JsonReply reply) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      reply.writeTo(out);
      return new ObjectMapper().readTree(out.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String leasesResult(LookupSummary.Builder summary) {
    LeasesResponse found = LeasesResponse.newBuilder().setSummary(summary).build();
    return parse(HttpApiReplies.leases(found)).get("result").asText();
  }

  @Test
  void leases_withAnyWarning_areUnknownAndNotNobody() {
    assertThat(leasesResult(LookupSummary.newBuilder())).isEqualTo("nobody");
    assertThat(leasesResult(LookupSummary.newBuilder().addWarnings("a"))).isEqualTo("unknown");
    assertThat(leasesResult(LookupSummary.newBuilder().addRelayDataWarnings("a")))
        .isEqualTo("unknown");
  }

  @ParameterizedTest
  @CsvSource({
    "vacant, nobody, null",
    "vacant unknown, unknown, null",
    "vacant lacking, unknown, null",
    "truncated, unknown, null",
    "doubtful unknown, unknown, null",
    "alice, held, alice",
    "alice alice, held, alice",
    "alice bob, held, null",
    "alice vacant, held, null",
    "alice unknown, held, null",
    "alice lacking, held, null",
    "alice truncated, held, null"
  })
  void history_claimsOnlyWhatIsCertain(String parts, String result, String soleHolder) {
    LeaseHistoryResponse.Builder history = LeaseHistoryResponse.newBuilder();
    for (String part : parts.split(" ", -1)) {
      switch (part) {
        case "vacant" -> history.addVacant(VacantInterval.getDefaultInstance());
        case "unknown" -> history.addUnknown(UnknownInterval.getDefaultInstance());
        case "lacking" -> history.getSummaryBuilder().addRelayDataWarnings("a");
        case "truncated" -> history.getSummaryBuilder().setTruncated(true);
        default ->
            history.addPeriods(
                HoldingPeriod.newBuilder()
                    .setHolder(LeaseHolder.newBuilder().setClient(part))
                    .setUncertain(part.equals("doubtful")));
      }
    }

    JsonNode reply = parse(HttpApiReplies.history(history.build()));

    assertThat(reply.get("result").asText()).isEqualTo(result);
    assertThat(reply.get("sole_holder").asText()).isEqualTo(soleHolder);
    assertThat(reply.findValuesAsText("type").contains("nobody"))
        .isEqualTo(parts.contains("vacant") && !parts.contains("lacking"));
  }
}
