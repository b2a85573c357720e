package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.ProblemView;
import io.sandrift.volume.files.LocalToken;
import io.sandrift.volume.text.ControlCharacters;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Authenticator;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The command line's HTTP client for one server's admin API. It turns error responses into failures
 * with an exit code.
 *
 * <p>Uses java.net's old HTTP client. The newer client takes 100 ms to load, and its selector
 * thread delays the end of the process by another 300 ms, which together would be most of a
 * command's time.
 */
public final class AdminClient {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);

  private static final int MAX_ANSWER_BYTES = 64 << 20;

  /** The media types of the answers that aren't JSON: ZIP, and Prometheus' text format. */
  private static final Pattern DOWNLOAD_TYPE =
      Pattern.compile("application/zip|text/plain; ?version=.*");

  /** How many elements of a long list are requested at once; the most that a server returns. */
  static final int MAX_PAGE_SIZE = 5000;

  /** The cause of a failure, if a server has answered with an error. */
  public static final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    private final int status;
    private final String type;

    Refused(int status, String type) {
      super(status + " " + type);
      this.status = status;
      this.type = type;
    }

    public int status() {
      return status;
    }

    /** The last part of the problem's type, such as {@code volume-differs}. */
    public String type() {
      return type;
    }
  }

  static final String DEFAULT_ADDRESS = "127.0.0.1:8480";

  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[(::|(0:){7})1]");

  private final URI server;
  private final @Nullable String token;
  private final @Nullable SSLSocketFactory tls;
  private final @Nullable String authorityFile;
  private final Duration responseTimeout;

  /** Appended to the message if the server asks for a token. */
  private final String tokenAdvice;

  /** Whether the server has answered once, which shows that the scheme is right. */
  private volatile boolean hasAnswered;

  private AdminClient(
      URI server,
      @Nullable String token,
      @Nullable SSLSocketFactory tls,
      @Nullable String authorityFile,
      Duration responseTimeout,
      String tokenAdvice) {
    this.tokenAdvice = tokenAdvice;
    this.authorityFile = authorityFile;
    this.responseTimeout = responseTimeout;
    this.server = server;
    this.token = token;
    this.tls = tls;
  }

  /**
   * Creates a client for the server that the user named.
   *
   * @param address {@code HOST:PORT}, {@code http://HOST:PORT} or {@code https://HOST:PORT}, also
   *     with the {@code /v1} that servers print after it; see {@link #withScheme}
   * @param token the user's token, or null
   * @param authorityFile the certificate of the authority to trust; null for Java's default
   *     authorities
   * @throws CommandFailure {@link ExitCode#USAGE} if the address is invalid, or the file can't be
   *     used
   */
  static AdminClient at(String address, @Nullable String token, @Nullable String authorityFile) {
    try {
      URI uri = URI.create(withScheme(address, authorityFile != null));
      boolean plain = uri.getPath() == null || uri.getPath().matches("/?(v1/?)?");
      boolean isTls = "https".equals(uri.getScheme());
      if (uri.getHost() != null
          && (isTls || "http".equals(uri.getScheme()))
          && plain
          && uri.getPort() > 0) {
        return new AdminClient(
            // Drop a user and password that the URL has for a browser, because messages show the
            // address.
            URI.create(uri.getScheme() + "://" + uri.getHost() + ":" + uri.getPort()),
            token,
            isTls && authorityFile != null ? AdminTls.trusting(authorityFile) : null,
            isTls ? authorityFile : null,
            RESPONSE_TIMEOUT,
            "");
      }
    } catch (IllegalArgumentException e) {
      // Reported below, like any other address that can't be used.
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        "admin address '"
            + address.replaceFirst("(//|^).*@", "$1")
            + "' is no HOST:PORT, http://HOST:PORT or https://HOST:PORT, such as"
            + " 127.0.0.1:8480");
  }

  /**
   * Completes an address. Without a scheme it means TLS, unless it is on loopback and no authority
   * is named. So a token crosses the network in plain text only if the user writes {@code http://}.
   */
  static String withScheme(String address, boolean namesAuthority) {
    String typed = address.strip();
    if (typed.contains("://")) {
      return typed;
    }
    boolean isPlain = !namesAuthority && isLoopback(typed.replaceFirst(":\\d+(/.*)?$", ""));
    return (isPlain ? "http://" : "https://") + typed;
  }

  /** A client for a server that has no TLS and needs no token, such as one of the demo. */
  public static AdminClient plain(String hostAndPort) {
    return at("http://" + hostAndPort, null, null);
  }

  /** A client for an address that a token has named, with its own trust. */
  public static AdminClient trusting(String address, String token, SSLSocketFactory tls) {
    return new AdminClient(at(address, token, null).server, token, tls, null, RESPONSE_TIMEOUT, "");
  }

  /** Returns a client with this response timeout. */
  public AdminClient withTimeout(Duration limit) {
    return new AdminClient(server, token, tls, authorityFile, limit, tokenAdvice);
  }

  /** Returns a client that sends this token. */
  public AdminClient withToken(String other) {
    return new AdminClient(server, other, tls, authorityFile, responseTimeout, "");
  }

  /** Returns a client that adds this sentence if the server asks for a token. */
  AdminClient withTokenAdvice(String advice) {
    return new AdminClient(server, token, tls, authorityFile, responseTimeout, ". " + advice);
  }

  URI address() {
    return server;
  }

  /** The file of the only authorities that are trusted; null for Java's, and without TLS. */
  @Nullable String authorityFile() {
    return authorityFile;
  }

  @Override
  public String toString() {
    return server.toString();
  }

  public JsonNode get(String path) {
    return exchange("GET", path, null).body();
  }

  public <T extends Record> Answer<T> get(String path, Class<T> type) {
    return Answer.of(get(path), type);
  }

  /**
   * Fetches a whole list, page by page.
   *
   * @param path of the list, perhaps with a query
   * @param field the list's name in the answer
   * @return the answer as if it had come in one part
   */
  public <T extends Record> Answer<T> list(String path, String field, Class<T> type) {
    String first = path + (path.indexOf('?') < 0 ? "?" : "&") + "limit=" + MAX_PAGE_SIZE;
    JsonNode whole = get(first);
    String next = Answer.of(whole, Cursor.class).value().next();
    while (next != null && Answer.part(whole, type, field) instanceof ArrayNode elements) {
      JsonNode more = get(first + "&after=" + ApiPaths.encoded(next));
      Answer.part(more, type, field).forEach(elements::add);
      next = Answer.of(more, Cursor.class).value().next();
    }
    return Answer.of(((ObjectNode) whole).without("next"), type);
  }

  /** What all pages of lists have in common. */
  record Cursor(@Nullable String next) {}

  /** Fetches a ZIP file, or the page of metrics. */
  public byte[] download(String path) {
    return exchange("GET", path, null).bytes();
  }

  public JsonNode post(String path, ApiRequest body) {
    return exchange("POST", path, body).body();
  }

  public <T extends Record> Answer<T> post(String path, ApiRequest body, Class<T> type) {
    return Answer.of(post(path, body), type);
  }

  /**
   * Starts an operation that continues after the answer.
   *
   * @return the path of the operation to watch
   */
  public String begin(String path, ApiRequest body) {
    String operation = exchange("POST", path, body).location();
    if (operation == null) {
      throw new CommandFailure(ExitCode.FAILURE, server + " names no operation");
    }
    return operation;
  }

  public JsonNode put(String path, ApiRequest body) {
    return exchange("PUT", path, body).body();
  }

  public <T extends Record> Answer<T> put(String path, ApiRequest body, Class<T> type) {
    return Answer.of(put(path, body), type);
  }

  /**
   * Sends a PUT at most once, unlike {@link #put}, which Java silently repeats after a broken
   * connection. In this mode, Java drops the response's body if the status is 401.
   */
  public <T extends Record> Answer<T> putOnce(String path, ApiRequest body, Class<T> type) {
    return Answer.of(exchange("PUT", path, body, true).body(), type);
  }

  public JsonNode delete(String path) {
    return exchange("DELETE", path, null).body();
  }

  public <T extends Record> Answer<T> delete(String path, Class<T> type) {
    return Answer.of(delete(path), type);
  }

  /**
   * A server's answer.
   *
   * @param location the path of the created resource or started operation; null if there is none
   */
  private record Response(JsonNode body, byte[] bytes, @Nullable String location) {}

  private Response exchange(String method, String path, @Nullable ApiRequest body) {
    return exchange(method, path, body, false);
  }

  /**
   * Sends a request. Without a token, a server on loopback may name the file of its {@link
   * LocalToken}, and gets the request again. That token is read each time, since a restart changes
   * it.
   */
  private HttpURLConnection send(
      String method, String path, @Nullable ApiRequest body, boolean isOnce) throws IOException {
    boolean isLocal = isLoopback(server.getHost());
    if (token != null && !isLocal && !hasAnswered) {
      requireNoTlsExpected();
    }
    HttpURLConnection first = open(path, token);
    boolean asksForFile = token == null && isLocal;
    if (asksForFile) {
      first.setRequestProperty(LocalToken.HEADER, "wanted");
    }
    transmit(first, method, body, isOnce);
    String file = first.getResponseCode() == 401 ? first.getHeaderField(LocalToken.HEADER) : null;
    if (!asksForFile || file == null) {
      return first;
    }
    read(first.getErrorStream());
    InetSocketAddress address = new InetSocketAddress(server.getHost(), server.getPort());
    HttpURLConnection second = open(path, LocalToken.read(file, address).orElse(null));
    // Java reuses a connection only with the same authenticator. An open one may lead to a program
    // that had the port before the server started and wrote this token.
    second.setAuthenticator(new Authenticator() {});
    transmit(second, method, body, isOnce);
    return second;
  }

  static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host).matches();
  }

  /** Refuses {@code http://} for a server that speaks TLS. */
  private void requireNoTlsExpected() {
    if (server.getScheme().equals("http") && AdminTls.isSpokenAt(server)) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "the server at %1$s speaks TLS; use https://%1$s".formatted(server.getAuthority()));
    }
  }

  private HttpURLConnection open(String path, @Nullable String bearer) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) server.resolve(path).toURL().openConnection();
    if (tls != null && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tls);
    }
    if (bearer != null) {
      connection.setRequestProperty("Authorization", "Bearer " + bearer);
    }
    connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
    connection.setReadTimeout((int) responseTimeout.toMillis());
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Accept", "application/json, application/problem+json");
    return connection;
  }

  private static void transmit(
      HttpURLConnection connection, String method, @Nullable ApiRequest body, boolean isOnce)
      throws IOException {
    connection.setRequestMethod(method);
    if (body != null) {
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      byte[] bytes = body.json().toString().getBytes(StandardCharsets.UTF_8);
      if (isOnce) {
        connection.setFixedLengthStreamingMode(bytes.length);
      }
      try (OutputStream out = connection.getOutputStream()) {
        out.write(bytes);
      }
    }
  }

  private Response exchange(String method, String path, @Nullable ApiRequest body, boolean isOnce) {
    try {
      HttpURLConnection connection = send(method, path, body, isOnce);
      int status = connection.getResponseCode();
      hasAnswered = true;
      byte[] answer =
          read(status < 400 ? connection.getInputStream() : connection.getErrorStream());
      if (status < 200 || status >= 300) {
        throw refused(status, answer);
      }
      return new Response(
          answer.length == 0
                  || DOWNLOAD_TYPE.matcher(String.valueOf(connection.getContentType())).matches()
              ? MissingNode.getInstance()
              : Json.MAPPER.readTree(answer),
          answer,
          connection.getHeaderField("Location"));
    } catch (SSLException e) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "no TLS connection to " + server + " (" + AdminTls.describe(e) + ")",
          e);
    } catch (IOException e) {
      // A server with TLS ends a plain request at once, so a timeout needs no probe.
      if (!(e instanceof ConnectException || e instanceof SocketTimeoutException)) {
        requireNoTlsExpected();
      }
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "no Sandrift server answers at " + server + " (" + reason(e) + "); " + adviceOnSilence(),
          e);
    }
  }

  /**
   * Whether this is the server that {@code cluster init} or {@code join} has set up on this
   * machine.
   */
  public boolean isOfThisMachine() {
    return LocalServerLookup.find()
        .filter(local -> local.address().equals(server.toString()))
        .isPresent();
  }

  private String adviceOnSilence() {
    if (isOfThisMachine()) {
      return "this machine's server is stopped or still starting; see 'systemctl status sandrift-server', or run the command on another server";
    }
    if (DEFAULT_ADDRESS.equals(server.getAuthority()) && LocalServerLookup.isHidden()) {
      return "only root can look up this machine's server, so repeat the command with sudo, or give --admin, --admin-ca and your --token-file";
    }
    return (server.getScheme().equals("https")
                || (DEFAULT_ADDRESS.equals(server.getAuthority())
                    && LocalServerLookup.isInstalled())
            ? "see 'systemctl status sandrift-server' there"
            : "start one with 'sandrift demo' or 'sandrift server'")
        + ", or give a running server's admin address with --admin or SANDRIFT_ADMIN";
  }

  private static byte[] read(@Nullable InputStream stream) throws IOException {
    if (stream == null) {
      return new byte[0];
    }
    try (stream) {
      return stream.readNBytes(MAX_ANSWER_BYTES);
    }
  }

  private static String reason(IOException failure) {
    if (failure instanceof SocketTimeoutException) {
      return "no answer in time";
    }
    return failure instanceof ConnectException
        ? "connection refused"
        : String.valueOf(failure.getMessage());
  }

  private CommandFailure refused(int status, byte[] answer) {
    ProblemView problem;
    try {
      problem = AnswerJson.read(Json.MAPPER.readTree(answer), ProblemView.class);
    } catch (IOException e) {
      problem = new ProblemView("", "", status, "");
    }
    String detail = problem.detail();
    if (detail.isEmpty()) {
      detail = server + " answered HTTP " + status + "; is it a Sandrift server's admin address?";
    }
    if (status == 401) {
      detail += tokenAdvice;
    }
    String type = problem.type().replaceFirst(".*:", "");
    int code =
        switch (status) {
          case 404 -> ExitCode.NOT_FOUND;
          // CONFLICT means that something exists already or is in use.
          case 409 -> type.equals("catalog-refused") ? ExitCode.FAILURE : ExitCode.CONFLICT;
          case 401, 403, 429 -> ExitCode.DENIED;
          case 400, 422 -> ExitCode.USAGE;
          default -> ExitCode.FAILURE;
        };
    // The message may quote names or text from other users.
    return new CommandFailure(
        code, ControlCharacters.escapeLine(detail), new Refused(status, type));
  }

  /** A further query parameter; nothing for an empty value. */
  public static String parameter(String name, String value) {
    return value.isEmpty() ? "" : "&" + name + "=" + ApiPaths.encoded(value);
  }

  /** The result of requests; empty if the server lacks what they name. */
  static <T> Optional<T> ifFound(Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (CommandFailure e) {
      if (e.exitCode() == ExitCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
