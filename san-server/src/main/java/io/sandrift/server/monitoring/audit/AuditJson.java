package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.text.Visible;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The JSON of the audit log's entries. Entries of all kinds have the fields of a change, which may
 * be empty.
 */
public final class AuditJson {
  private static final Pattern VOLUME_IN_PATH =
      Pattern.compile("^\\w+ /v1/(?:volumes|snapshots)/([a-z0-9.-]{1,63})");

  private AuditJson() {}

  /** An entry for something that no user asked for. */
  public static ObjectNode event(
      AuditKind kind, Instant at, String server, String action, String target, String summary) {
    ObjectNode entry =
        Json.MAPPER
            .createObjectNode()
            .put("at", at.toString())
            .put("kind", kind.toString())
            .put("server", server)
            .put("action", action)
            .put("target", Visible.line(target))
            .put("summary", Visible.line(summary))
            .put("role", "anyone")
            .put("outcome", "done")
            .put("status", 0);
    List.of("user", "from", "trace", "request", "body", "detail")
        .forEach(field -> entry.put(field, ""));
    entry.putArray("volumes");
    return entry;
  }

  /**
   * Whether the entry is a change requested by an unauthenticated client. A user whose role is too
   * low counts as authenticated.
   */
  public static boolean isStrangers(JsonNode entry) {
    return AuditKind.of(entry) == AuditKind.CHANGE
        && entry.path("user").asText().isEmpty()
        && entry.path("status").asInt() != 403;
  }

  /** Returns the entry's time; {@code Instant.EPOCH} if it has none. */
  public static Instant at(JsonNode entry) {
    try {
      return Instant.parse(entry.path("at").asText());
    } catch (DateTimeException e) {
      return Instant.EPOCH;
    }
  }

  /** Parses JSON; returns a missing node if the text is damaged or truncated. */
  static JsonNode parse(String text) {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      return Json.MAPPER.missingNode();
    }
  }

  /** Adds a change's kind, summary and volumes. They are derived, so older entries get them too. */
  static JsonNode completed(JsonNode entry) {
    if (entry.has("kind") || !entry.isObject()) {
      return entry;
    }
    JsonNode body = parse(entry.path("body").asText());
    ObjectNode change = entry.deepCopy();
    change
        .put("kind", AuditKind.CHANGE.toString())
        .put("summary", sentence(entry.path("request").asText(), entry, body));
    volumes(entry, body).forEach(change.putArray("volumes")::add);
    return change;
  }

  /**
   * Adds {@code description}: the summary, with the title of a change's route in place of its
   * method and path.
   *
   * @param titles gives the title of an action, if it is known
   */
  public static JsonNode described(JsonNode entry, Function<String, Optional<String>> titles) {
    if (!entry.isObject()) {
      return entry;
    }
    ObjectNode copy = entry.deepCopy();
    return copy.put(
        "description",
        titles
            .apply(entry.path("action").asText())
            .map(title -> description(entry, title))
            .orElse(entry.path("summary").asText(entry.path("request").asText())));
  }

  private static String description(JsonNode entry, String title) {
    String target = entry.path("target").asText();
    String[] request = entry.path("request").asText().split("\\?", 2);
    String options = request.length < 2 ? "" : options(request[1]);
    String subject = target + (target.isEmpty() || options.isEmpty() ? "" : ", ") + options;
    return sentence(
        subject.isEmpty() ? title : title + " (" + subject + ")",
        entry,
        parse(entry.path("body").asText()));
  }

  private static String options(String query) {
    String words =
        Stream.of(query.split("&"))
            .filter(option -> !option.endsWith("=false"))
            .map(option -> option.replaceFirst("=true$", "").replace('=', ' '))
            .collect(Collectors.joining(", "));
    try {
      return URLDecoder.decode(words, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      return words;
    }
  }

  private static String sentence(String opening, JsonNode entry, JsonNode body) {
    String what =
        Differences.inWords(
            entry.has("changes")
                ? entry.path("changes")
                : Differences.between(Json.MAPPER.missingNode(), body));
    if (what.isEmpty() && entry.has("changes")) {
      what = "nothing changed";
    }
    String detail = entry.path("detail").asText();
    return Visible.line(
        opening
            + (what.isEmpty() ? "" : ": " + what)
            + (detail.isEmpty() ? "" : " (" + detail + ")"));
  }

  private static List<String> volumes(JsonNode entry, JsonNode body) {
    List<String> names = new ArrayList<>();
    Matcher path = VOLUME_IN_PATH.matcher(entry.path("request").asText());
    if (path.find()) {
      names.add(path.group(1));
    }
    String action = entry.path("action").asText();
    if (action.equals("POST /v1/volumes")) {
      names.add(body.path("name").asText());
      names.add(body.path("from").asText());
    } else if (action.equals("POST /v1/snapshots")) {
      body.path("names").forEach(name -> names.add(name.asText()));
    }
    return names.stream()
        .map(name -> name.split(":", 2)[0])
        .filter(name -> !name.isEmpty())
        .distinct()
        .toList();
  }
}
