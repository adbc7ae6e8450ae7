package bindery.apiclient;

import bindery.v1.StatusResponse;

/** Reads the cluster's status, which includes its level and settings. The call may block. */
@FunctionalInterface
public interface StatusReader {
  StatusResponse status() throws ApiException, InterruptedException;
}
