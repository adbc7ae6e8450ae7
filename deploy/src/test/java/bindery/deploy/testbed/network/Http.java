package bindery.deploy.testbed.network;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Sends HTTP GET requests, each on a new connection, to a {@code HOST:PORT}. Thread-safe. */
public final class Http {
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
  private static final int READ_TIMEOUT_MILLIS = 30_000;

  private Http() {}

  /** Returns the status of the response, or 0 if there is none. */
  public static int status(String address, String path) {
    try {
      HttpURLConnection connection = open(address, path);
      try {
        return connection.getResponseCode();
      } finally {
        connection.disconnect();
      }
    } catch (IOException noResponse) {
      return 0;
    }
  }

  /** Returns the body of the response, and throws if its status is an error. */
  public static String body(String address, String path) throws IOException {
    try (InputStream body = open(address, path).getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static HttpURLConnection open(String address, String path) throws IOException {
    var connection =
        (HttpURLConnection)
            URI.create("http://" + address + path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
    connection.setReadTimeout(READ_TIMEOUT_MILLIS);
    connection.setRequestProperty("Connection", "close");
    return connection;
  }
}
