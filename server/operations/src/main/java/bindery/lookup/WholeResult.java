package bindery.lookup;

import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import java.util.function.Consumer;

/**
 * Adapts a consumer that needs a whole result to the responses of {@link LeaseLookup}. That
 * consumer runs once, inside the lookup, so the result counts against the memory limit until it is
 * sent.
 */
public final class WholeResult {
  private WholeResult() {}

  public static Consumer<LeasesResponse> ofLeases(Consumer<LeasesResponse> out) {
    LeasesResponse.Builder found = LeasesResponse.newBuilder();
    return response -> {
      found.mergeFrom(response);
      if (response.hasSummary()) {
        out.accept(found.build());
      }
    };
  }

  public static Consumer<LeaseHistoryResponse> ofHistory(Consumer<LeaseHistoryResponse> out) {
    return response -> {
      if (response.hasSummary()) {
        out.accept(response);
      }
    };
  }
}
