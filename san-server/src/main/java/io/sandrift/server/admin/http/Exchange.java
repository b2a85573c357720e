package io.sandrift.server.admin.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.javalin.http.Context;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.JsonDiff;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.RequestField;
import io.sandrift.volume.text.Times;
import io.sandrift.volume.text.Words;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One admin API request and its response: an endpoint reads the parameters and the body from it,
 * and sends its answer through it.
 *
 * <p>Requests are parsed strictly, so that a mistyped name is never ignored. Responses are JSON, or
 * YAML on request. Used only by the thread that serves the request.
 */
public final class Exchange {
  /** Keeps refused requests from filling the audit log. */
  private static final int MAX_REFUSED_VOLUMES = 64;

  private static final Pattern SECRET_IN_QUERY =
      Pattern.compile(
          "([?&][^=&]*(?:secret|token|password)[^=&]*=)[^&]*", Pattern.CASE_INSENSITIVE);

  private static final YAMLMapper YAML =
      YAMLMapper.builder()
          .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
          .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
          .build();

  /**
   * A response that was sent.
   *
   * @param location the path of the created resource; null if none was created
   */
  record Answer(int status, String contentType, byte[] body, @Nullable String location) {}

  private final Context context;
  private final Caller caller;
  private final RequestAuthenticator authenticator;
  private final AdminRoutes.Route route;
  private final Trace trace = Trace.begin();
  private final List<String> concerned = new ArrayList<>();
  private byte @Nullable [] bytes;
  private @Nullable RequestBody body;
  private @Nullable Answer answered;
  private boolean isSecret;
  private @Nullable JsonNode changes;

  /** The query of a route that is being included, and its answer. Otherwise null. */
  private @Nullable String includedQuery;

  private @Nullable JsonNode included;

  Exchange(
      Context context, Caller caller, RequestAuthenticator authenticator, AdminRoutes.Route route) {
    this.context = context;
    this.caller = caller;
    this.authenticator = authenticator;
    this.route = route;
    context.header("Trace-Id", trace.toString());
  }

  /**
   * @throws Problem 429 or 503 if there are too many streams of events
   */
  void requireStreamSlot() {
    authenticator.requireStreamSlot(caller);
  }

  /** Registers the event stream that answers this request, so that it ends with its token. */
  void opened(EventStream stream) {
    authenticator.opened(context, caller, stream);
  }

  /** The sender of the request. */
  public Caller caller() {
    return caller;
  }

  /**
   * The hash of the caller's token, with which the credentials that it asks for are to end.
   *
   * @return null if the caller has no token, or that of the server's settings
   * @see ValidTokens
   */
  public @Nullable String issuer() {
    String token = token();
    return token.isEmpty() || authenticator.isFirstToken(token) ? null : Tokens.hash(token);
  }

  /** The token that the request has; empty if there is none. */
  public String token() {
    return RequestAuthenticator.token(context).orElse("");
  }

  /** Javalin's own view of the request, for pages and streams. */
  public Context context() {
    return context;
  }

  /** The value of a variable of the route's path. */
  public String path(String variable) {
    return context.pathParam(variable);
  }

  /**
   * Refuses every query parameter but these, so that a mistyped {@code ?force=true} can't pass
   * unseen.
   *
   * @throws Problem 400
   */
  void expectParameters(Set<String> known) {
    for (String parameter : context.queryParamMap().keySet()) {
      if (!known.contains(parameter)) {
        throw new Problem(
            400,
            "unknown parameter '"
                + shortened(parameter)
                + "'; expected "
                + (known.isEmpty()
                    ? "none"
                    : "only " + String.join(", ", known.stream().sorted().toList())));
      }
    }
  }

  /** A query parameter, if it was given. */
  public Optional<String> parameter(String name) {
    List<String> values =
        includedQuery == null
            ? context.queryParams(name)
            : Stream.of(includedQuery.split("&"))
                .filter(pair -> pair.startsWith(name + "="))
                .map(pair -> pair.substring(name.length() + 1))
                .toList();
    if (values.size() > 1) {
      throw new Problem(400, "parameter " + name + " is given more than once");
    }
    return values.stream().findFirst();
  }

  /** A parameter that is {@code true} or {@code false}; false unless given. */
  public boolean flag(String name) {
    return switch (parameter(name).orElse("false")) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new Problem(400, "parameter " + name + " is neither true nor false");
    };
  }

  /** A parameter that is a time, in any form of {@link Times}; in UTC unless it names a zone. */
  public Optional<Instant> time(String name) {
    try {
      return parameter(name)
          .filter(text -> !text.isEmpty())
          .map(text -> Times.parse(text, Instant.now().atZone(ZoneOffset.UTC)));
    } catch (IllegalArgumentException e) {
      throw new Problem(400, "parameter " + name + ": " + e.getMessage());
    }
  }

  /** A parameter that is a whole number within limits. */
  public int number(String name, int min, int max, int fallback) {
    Optional<String> text = parameter(name);
    if (text.isEmpty()) {
      return fallback;
    }
    if (text.get().matches("[0-9]{1,9}")) {
      int value = Integer.parseInt(text.get());
      if (value >= min && value <= max) {
        return value;
      }
    }
    throw new Problem(
        400,
        "parameter "
            + name
            + " is '"
            + shortened(text.get())
            + "'; expected a number from "
            + min
            + " to "
            + max);
  }

  /** The part of a list that is asked for, by the parameters {@code after} and {@code limit}. */
  public Page page() {
    return new Page(
        parameter("after").orElse(""), number("limit", 1, Page.MAX_SIZE, Page.DEFAULT_SIZE));
  }

  /**
   * The body: a JSON object that has no other fields than the record's.
   *
   * @throws Problem 400, 403, 413, 415 or 422
   */
  public <T extends ApiRequest> T body(Class<T> type) {
    expectJson();
    RequestBody parsed = RequestBody.parse(bytes(), Set.copyOf(RequestField.names(type)));
    ScopeCheck.requireBody(caller, parsed.object());
    body = parsed;
    return RequestReader.read(parsed.object(), type);
  }

  /** As {@link #body}, but the body may be absent. */
  public <T extends ApiRequest> T optionalBody(Class<T> type) {
    return hasBody() ? body(type) : RequestReader.read(JsonNodeFactory.instance.objectNode(), type);
  }

  private boolean hasBody() {
    return bytes().length > 0;
  }

  /** Refuses a body that has any fields. The body may be absent. */
  public void expectNoFields() {
    optionalBody(ApiRequest.Empty.class);
  }

  /**
   * The body of a request that may be long. It isn't recorded in the audit log.
   *
   * @throws Problem 400, 413, 415 or 422
   */
  public PlanBody planBody() {
    expectJson();
    int most = route.mostBodyBytes();
    requireLength(context.req().getContentLengthLong(), most);
    byte[] read = bytes;
    try {
      return PlanBody.read(
          read == null ? context.req().getInputStream() : new ByteArrayInputStream(read), most);
    } catch (Problem problem) {
      skipBody();
      throw problem;
    } catch (IOException e) {
      throw new Problem(400, "the body can't be read: " + e.getMessage());
    }
  }

  /**
   * Reads and discards the rest of the body. Otherwise a client refused while still sending would
   * see a closed connection instead of the error.
   */
  void skipBody() {
    byte[] skipped = new byte[8192];
    try {
      InputStream stream = context.req().getInputStream();
      for (int left = route.mostBodyBytes(); left > 0; ) {
        int read = stream.read(skipped);
        left -= read < 0 ? left : read;
      }
    } catch (IOException e) {
      // The connection was closed, so no client waits for the answer.
    }
  }

  /** Whether the body is longer than most routes allow, or its length is not yet known. */
  boolean isLong() {
    long length = context.req().getContentLengthLong();
    return route.mostBodyBytes() > AdminRoutes.MAX_BODY_BYTES
        && (length < 0 || length > AdminRoutes.MAX_BODY_BYTES);
  }

  private void expectJson() {
    String type = Optional.ofNullable(context.contentType()).orElse("");
    if (!type.split(";", 2)[0].strip().equalsIgnoreCase("application/json")) {
      throw new Problem(415, "send the body as Content-Type: application/json");
    }
  }

  /** Tells the audit log what the request has changed: the fields in which two objects differ. */
  public void changed(JsonNode before, JsonNode after) {
    changes = JsonDiff.between(before, after);
  }

  /** Tells the audit log of a volume that the request doesn't name, such as that of a session. */
  public void concerns(String volume) {
    concerned.add(volume);
  }

  /** The volumes that the request concerns. If a user was refused early, this reads the body. */
  List<String> volumes(boolean isRefused) {
    byte[] read = bytes;
    if (isRefused
        && !caller.name().isEmpty()
        && context.req().getContentLengthLong() > 0
        && !isLong()) {
      try {
        read = bytes();
      } catch (Problem unreadable) {
        // The path may still name a volume.
      }
    }
    String text = read == null || isLong() ? "" : new String(read, StandardCharsets.UTF_8);
    List<String> all = AuditJson.volumes(line(), AuditJson.parse(text), concerned);
    return isRefused ? all.stream().limit(MAX_REFUSED_VOLUMES).toList() : all;
  }

  @Nullable JsonNode changes() {
    return changes;
  }

  /** Runs another route's endpoint with its own query, and returns its answer unsent. */
  @Nullable JsonNode include(AdminRoutes.Route other, String query) throws Exception {
    includedQuery = query;
    try {
      other.endpoint().answer(this);
      return included;
    } finally {
      includedQuery = null;
      included = null;
    }
  }

  /** Answers 200. */
  public void answer(Record view) {
    answer(200, view);
  }

  public void answer(int status, Record view) {
    send(status, AnswerJson.write(view));
  }

  /** Answers 200 with the API's description of itself, which has no record. */
  void answerJson(JsonNode view) {
    send(200, view);
  }

  /** Answers in JSON, or in YAML if the caller prefers that. */
  private void send(int status, JsonNode view) {
    if (includedQuery != null) {
      included = view;
      return;
    }
    String accept = Optional.ofNullable(context.header("Accept")).orElse("");
    String first = accept.split("[,;]", 2)[0].strip().toLowerCase(Locale.ROOT);
    boolean isYaml = first.equals("application/yaml") || first.equals("text/yaml");
    repeat(
        new Answer(
            status,
            isYaml ? "application/yaml" : "application/json",
            isYaml ? yaml(view) : (view + "\n").getBytes(StandardCharsets.UTF_8),
            context.res().getHeader("Location")));
  }

  /** Answers 202: the work continues, and can be watched as the given operation. */
  public void accepted(String operation, Record view) {
    context.header("Location", Operation.path(operation));
    answer(202, view);
  }

  /** Whether the caller prefers an asynchronous response (RFC 7240 clause 4.1). */
  public boolean prefersAsync() {
    return Optional.ofNullable(context.header("Prefer")).orElse("").contains("respond-async");
  }

  /** Answers 201 with the location of the created resource. */
  public void created(String location, Record view) {
    context.header("Location", location);
    answer(201, view);
  }

  /** Answers 204 No Content. */
  public void done() {
    context.status(204);
    answered = new Answer(204, "", new byte[0], null);
  }

  /** Marks the response as containing a secret, so that it isn't stored for an idempotent retry. */
  public void secret() {
    isSecret = true;
  }

  /** Sends a stored response again. */
  void repeat(Answer answer) {
    context.status(answer.status());
    if (answer.status() != 204) {
      context.contentType(answer.contentType());
      context.result(answer.body());
    }
    if (answer.location() != null) {
      context.header("Location", answer.location());
    }
    answered = answer;
  }

  /** The response that was sent; null if there is none yet, or it must not be stored. */
  @Nullable Answer answered() {
    return isSecret ? null : answered;
  }

  /** The id in this request's log lines, on all servers. */
  public Trace trace() {
    return trace;
  }

  /** The request's route. */
  String action() {
    return route.method() + " " + route.path();
  }

  /** The values of the route's variables. */
  String target() {
    return String.join(" ", context.pathParamMap().values());
  }

  /** Method, path and query, as they were sent. */
  String line() {
    String query = context.queryString();
    return context.req().getMethod()
        + " "
        + context.path()
        + (query == null || query.isEmpty() ? "" : "?" + query);
  }

  /** The request line without secrets. Secrets in a query are refused. */
  String shownLine() {
    return SECRET_IN_QUERY.matcher(line()).replaceAll("$1(hidden)");
  }

  /** The body's JSON without its secrets; empty if none was read. */
  String shownBody() {
    return body == null ? "" : body.shown();
  }

  /**
   * The raw body. It is read on first use, and never for an unauthenticated caller.
   *
   * @throws Problem 413 if it is longer than the route allows
   */
  public byte[] bytes() {
    byte[] read = bytes;
    if (read == null) {
      int most = route.mostBodyBytes();
      requireLength(context.req().getContentLengthLong(), most);
      try (InputStream stream = context.req().getInputStream()) {
        read = stream.readNBytes(most + 1);
      } catch (IOException e) {
        throw new Problem(400, "the body can't be read: " + e.getMessage());
      }
      requireLength(read.length, most);
      bytes = read;
    }
    return read;
  }

  static void requireLength(long length, int most) {
    if (length > most) {
      throw new Problem(413, "the body is longer than " + most + " bytes");
    }
  }

  public static String shortened(String text) {
    return Words.shortened(text, 60);
  }

  private static byte[] yaml(JsonNode view) {
    try {
      return YAML.writeValueAsBytes(view);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
