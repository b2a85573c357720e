package io.sandrift.acceptance;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Headless Chromium, driven through ChromeDriver by the W3C WebDriver protocol. */
public final class Browser implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration START_WITHIN = Duration.ofSeconds(90);
  private static final Duration SOON = Duration.ofSeconds(120);
  private static final Pattern PORT = Pattern.compile("started successfully on port (\\d+)");

  private final Process driver;
  private final HttpClient http = HttpClient.newHttpClient();
  private String base = "";
  private String session = "";

  private Browser(Process driver) {
    this.driver = driver;
  }

  public static Browser start(Path directory) throws Exception {
    Path log = directory.resolve("chromedriver.log");
    // Port 0 picks a free port, which the driver's log then names.
    Process driver =
        new ProcessBuilder("chromedriver", "--port=0")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Browser browser = new Browser(driver);
    try {
      Awaitility.await()
          .atMost(START_WITHIN)
          .ignoreExceptions()
          .until(
              () -> {
                Matcher port = PORT.matcher(Files.readString(log));
                browser.base = port.find() ? "http://127.0.0.1:" + port.group(1) : "";
                return browser.call("GET", "/status", null).path("ready").asBoolean();
              });
      browser.open(directory.resolve("profile"));
      return browser;
    } catch (Exception | Error e) {
      browser.close();
      throw e;
    }
  }

  private void open(Path profile) throws Exception {
    ObjectNode body = JSON.createObjectNode();
    ObjectNode options =
        body.putObject("capabilities").putObject("alwaysMatch").putObject("goog:chromeOptions");
    for (String argument :
        List.of(
            "--headless=new",
            "--no-sandbox",
            "--disable-gpu",
            "--disable-quic",
            "--disable-dev-shm-usage",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--window-size=1280,1400",
            "--user-data-dir=" + profile)) {
      options.withArray("args").add(argument);
    }
    session = "/session/" + call("POST", "/session", body).path("sessionId").asText();
  }

  public void go(String url) throws Exception {
    call("POST", session + "/url", JSON.createObjectNode().put("url", url));
  }

  /** Deletes the cookies that the current page can see. */
  public void deleteCookies() throws Exception {
    call("DELETE", session + "/cookie", null);
  }

  /** Sets the page's width to that of a screen, down to a phone's. */
  public void resize(int width, int height) throws Exception {
    ObjectNode body = JSON.createObjectNode().put("cmd", "Emulation.setDeviceMetricsOverride");
    body.putObject("params")
        .put("width", width)
        .put("height", height)
        .put("deviceScaleFactor", 1)
        .put("mobile", width < 600);
    call("POST", session + "/goog/cdp/execute", body);
  }

  /** Runs {@code return ...} in the page. */
  public JsonNode script(String script) throws Exception {
    ObjectNode body = JSON.createObjectNode().put("script", script);
    body.putArray("args");
    return call("POST", session + "/execute/sync", body);
  }

  /** Waits until a script returns true. */
  public void await(String script) throws Exception {
    try {
      Awaitility.await(script)
          .atMost(SOON)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(50))
          .ignoreExceptions()
          .until(() -> script(script).asBoolean());
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          script + "\nThe page says: " + script("return document.body.innerText"), e);
    }
  }

  /** Waits for the element that a selector finds, and clicks it as a user would. */
  public void click(String css) {
    Awaitility.await(css)
        .atMost(SOON)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptions()
        .until(
            () -> {
              JsonNode element =
                  call(
                      "POST",
                      session + "/element",
                      JSON.createObjectNode().put("using", "css selector").put("value", css));
              String id = element.elements().next().asText();
              call("POST", session + "/element/" + id + "/click", JSON.createObjectNode());
              return true;
            });
  }

  /** Waits for a field of the page, and sets its value as choosing or typing would. */
  public void choose(String id, String value) throws Exception {
    await("return document.getElementById('" + id + "') !== null");
    script(
        "const field = document.getElementById('%s'); field.value = '%s';".formatted(id, value)
            + " field.checked = field.value === 'true'; ['input', 'change'].forEach(name =>"
            + " field.dispatchEvent(new Event(name, {bubbles: true})));");
  }

  public void screenshot(Path file) throws Exception {
    Files.write(
        file, Base64.getDecoder().decode(call("GET", session + "/screenshot", null).asText()));
  }

  private JsonNode call(String method, String path, JsonNode body) throws Exception {
    HttpResponse<String> answer =
        http.send(
            HttpRequest.newBuilder(URI.create(base + path))
                .timeout(Duration.ofSeconds(60))
                .header("Content-Type", "application/json")
                .method(
                    method,
                    body == null
                        ? HttpRequest.BodyPublishers.noBody()
                        : HttpRequest.BodyPublishers.ofString(body.toString()))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() / 100 != 2) {
      throw new IOException(method + " " + path + ": " + answer.body());
    }
    return JSON.readTree(answer.body()).path("value");
  }

  @Override
  public void close() throws Exception {
    try {
      if (!session.isEmpty()) {
        call("DELETE", session, null);
      }
    } catch (IOException e) {
      // The browser ends with its driver anyway.
    } finally {
      driver.descendants().forEach(ProcessHandle::destroyForcibly);
      driver.destroyForcibly();
    }
  }
}
