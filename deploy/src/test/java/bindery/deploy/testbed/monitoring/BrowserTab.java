package bindery.deploy.testbed.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Controls a page in headless Chromium through the DevTools protocol, including keyboard input.
 * Records its requests and errors. Not thread-safe.
 */
public final class BrowserTab implements AutoCloseable {
  public static final int SHIFT = 8;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Process browser;
  private final WebSocket devTools;
  private final BlockingQueue<JsonNode> replies;
  private final List<String> requests = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private int lastCallId;

  private BrowserTab(Process browser, WebSocket devTools, BlockingQueue<JsonNode> replies) {
    this.browser = browser;
    this.devTools = devTools;
    this.replies = replies;
  }

  /**
   * Starts a browser and opens the URL.
   *
   * @param directory a new directory for the browser profile; it is also the browser's home
   *     directory
   */
  public static BrowserTab open(Path directory, String url) throws Exception {
    Files.createDirectories(directory);
    ProcessBuilder builder =
        new ProcessBuilder(
                "chromium",
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-background-networking",
                "--window-size=1100,700",
                "--user-data-dir=" + directory,
                "--remote-debugging-port=0",
                "about:blank")
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("chromium.out").toFile());
    builder.environment().put("HOME", directory.toString());
    Process browser = builder.start();
    try {
      Path portFile = directory.resolve("DevToolsActivePort");
      await().atMost(TIMEOUT).until(() -> Files.exists(portFile) && Files.size(portFile) > 0);
      String port = Files.readAllLines(portFile).get(0);
      HttpClient http = HttpClient.newHttpClient();
      BlockingQueue<JsonNode> replies = new LinkedBlockingQueue<>();
      WebSocket devTools =
          http.newWebSocketBuilder()
              .buildAsync(
                  URI.create(
                      await()
                          .atMost(TIMEOUT)
                          .ignoreExceptions()
                          .until(() -> findDebuggerUrl(http, port), found -> found != null)),
                  new ReplyListener(replies))
              .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      BrowserTab tab = new BrowserTab(browser, devTools, replies);
      for (String domain : List.of("Network", "Runtime", "Log")) {
        tab.call(domain + ".enable", parameters());
      }
      tab.navigate(url);
      return tab;
    } catch (Exception | AssertionError e) {
      browser.destroyForcibly();
      throw e;
    }
  }

  private static @Nullable String findDebuggerUrl(HttpClient http, String port) throws Exception {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json/list")).build(),
            HttpResponse.BodyHandlers.ofString());
    for (JsonNode target : JSON.readTree(response.body())) {
      if (target.get("type").asText().equals("page")) {
        return target.get("webSocketDebuggerUrl").asText();
      }
    }
    return null;
  }

  private record ReplyListener(BlockingQueue<JsonNode> queue, StringBuilder buffer)
      implements WebSocket.Listener {
    ReplyListener(BlockingQueue<JsonNode> queue) {
      this(queue, new StringBuilder());
    }

    @Override
    public @Nullable CompletionStage<?> onText(
        WebSocket socket, CharSequence text, boolean isLast) {
      buffer.append(text);
      if (isLast) {
        try {
          queue.add(JSON.readTree(buffer.toString()));
        } catch (IOException e) {
          throw new IllegalStateException(e);
        }
        buffer.setLength(0);
      }
      socket.request(1);
      return null;
    }
  }

  private static ObjectNode parameters() {
    return JsonNodeFactory.instance.objectNode();
  }

  private JsonNode call(String method, ObjectNode parameters) throws Exception {
    int id = ++lastCallId;
    ObjectNode message = parameters().put("id", id).put("method", method);
    message.set("params", parameters);
    devTools.sendText(message.toString(), true).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    JsonNode reply;
    do {
      reply = replies.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (reply == null) {
        throw new AssertionError("the browser did not respond to " + method);
      }
      recordEvent(reply.path("method").asText(), reply.path("params"));
    } while (reply.path("id").asInt() != id);
    if (reply.has("error")) {
      throw new AssertionError(method + ": " + reply.get("error"));
    }
    return reply.get("result");
  }

  private void recordEvent(String method, JsonNode event) {
    switch (method) {
      case "Network.requestWillBeSent" -> requests.add(event.at("/request/url").asText());
      case "Runtime.exceptionThrown", "Runtime.consoleAPICalled" -> errors.add(event.toString());
      case "Log.entryAdded" -> {
        if (List.of("warning", "error").contains(event.at("/entry/level").asText())) {
          errors.add(event.toString());
        }
      }
      default -> {}
    }
  }

  /** Returns the URLs that the page has requested, up to the last command. */
  public List<String> requests() {
    return List.copyOf(requests);
  }

  /** Returns the exceptions and console messages, such as violations of the security policy. */
  public List<String> errors() {
    return List.copyOf(errors);
  }

  public void navigate(String url) throws Exception {
    call("Page.navigate", parameters().put("url", url));
  }

  /** Emulates a screen with this width in CSS pixels, and a light or dark color scheme. */
  public void setScreen(int width, boolean isDark) throws Exception {
    call(
        "Emulation.setDeviceMetricsOverride",
        parameters()
            .put("width", width)
            .put("height", 800)
            .put("deviceScaleFactor", 1)
            .put("mobile", false));
    ObjectNode media = parameters();
    media
        .putArray("features")
        .addObject()
        .put("name", "prefers-color-scheme")
        .put("value", isDark ? "dark" : "light");
    call("Emulation.setEmulatedMedia", media);
  }

  /** Saves the whole page as a PNG file. */
  public void screenshot(Path png) throws Exception {
    capture(png, parameters());
  }

  /** Saves the page from its top to the end of an element as a PNG file. */
  public void screenshot(Path png, String selector) throws Exception {
    String bottom = "document.querySelector('" + selector + "').getBoundingClientRect().bottom";
    ObjectNode options = parameters();
    options
        .putObject("clip")
        .put("x", 0)
        .put("y", 0)
        .put("scale", 1)
        .put("width", Integer.parseInt(evaluate("innerWidth")))
        .put("height", Integer.parseInt(evaluate("Math.ceil(scrollY + 8 + " + bottom + ")")));
    capture(png, options);
  }

  public void saveDownloadsIn(Path directory) throws Exception {
    call(
        "Browser.setDownloadBehavior",
        parameters().put("behavior", "allow").put("downloadPath", directory.toString()));
  }

  private void capture(Path png, ObjectNode options) throws Exception {
    JsonNode image = call("Page.captureScreenshot", options.put("captureBeyondViewport", true));
    Files.createDirectories(png.toAbsolutePath().getParent());
    Files.write(png, Base64.getDecoder().decode(image.get("data").asText()));
  }

  /** Returns the visible text of the first element that matches a CSS selector. */
  public String text(String selector) throws Exception {
    return evaluate("document.querySelector('" + selector + "')?.innerText ?? ''");
  }

  /** Waits until the visible text of an element contains all the given parts. */
  public void awaitText(String selector, String... parts) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(text(selector)).contains(parts));
  }

  /** Focuses an input field and replaces its content, as typing does. */
  public void type(String selector, String text) throws Exception {
    evaluate(
        "{ const input = document.querySelector('"
            + selector
            + "'); input.value = ''; input.focus(); }");
    call("Input.insertText", parameters().put("text", text));
  }

  /** Evaluates a JavaScript expression and returns the result as text. */
  public String evaluate(String expression) throws Exception {
    JsonNode result =
        call(
            "Runtime.evaluate",
            parameters()
                .put("expression", expression)
                .put("returnByValue", true)
                .put("awaitPromise", true));
    if (result.has("exceptionDetails")) {
      throw new AssertionError(expression + ": " + result.get("exceptionDetails"));
    }
    return result.get("result").path("value").asText();
  }

  /** Waits until a JavaScript expression is true. */
  public void awaitTrue(String expression) {
    await().atMost(TIMEOUT).until(() -> evaluate(expression).equals("true"));
  }

  public void pressTab(int modifiers) throws Exception {
    press("Tab", 9, "", modifiers);
  }

  public void pressEnter() throws Exception {
    press("Enter", 13, "\r", 0);
  }

  private void press(String key, int code, String text, int modifiers) throws Exception {
    for (String type : List.of(text.isEmpty() ? "rawKeyDown" : "keyDown", "keyUp")) {
      ObjectNode event =
          parameters()
              .put("type", type)
              .put("key", key)
              .put("code", key)
              .put("windowsVirtualKeyCode", code)
              .put("modifiers", modifiers);
      if (type.equals("keyDown")) {
        event.put("text", text);
      }
      call("Input.dispatchKeyEvent", event);
    }
  }

  @Override
  public void close() {
    devTools.abort();
    browser.destroy();
    try {
      if (!browser.waitFor(20, TimeUnit.SECONDS)) {
        browser.destroyForcibly();
      }
    } catch (InterruptedException e) {
      browser.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
