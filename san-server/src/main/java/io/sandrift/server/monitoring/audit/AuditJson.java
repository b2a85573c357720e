package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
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
 * Builds and parses the JSON of audit log entries, and writes their readable summaries. Entries of
 * every kind have the same fields as a change request, though these may be empty.
 */
public final class AuditJson {
  private static final Pattern VOLUME_IN_PATH =
      Pattern.compile(
          "^\\w+ /v1/(?:volumes|snapshots|trash|backup-(?:standbys|losses|targets/[^/]+/backups))/([a-z0-9.-]+)");
  private static final Pattern VOLUME_NAME = Pattern.compile("[a-z0-9.-]{1,63}");
  private static final List<String> VOLUME_FIELDS =
      List.of("volume", "volumes", "names", "as", "into");

  private static final int SHORTENED_CHARACTERS = 200;
  private static final int SHORTENED_VOLUMES = 5;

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
            .put("target", ControlCharacters.escapeLine(target))
            .put("summary", ControlCharacters.escapeLine(summary))
            .put("role", "anyone")
            .put("outcome", "done")
            .put("status", 0);
    List.of("user", "from", "trace", "request", "body", "detail")
        .forEach(field -> entry.put(field, ""));
    entry.putArray("volumes");
    return entry;
  }

  /**
   * Whether the entry is a change requested without a valid token. A user whose role is too low has
   * one.
   */
  public static boolean isUnauthenticated(JsonNode entry) {
    int status = entry.path("status").asInt();
    return AuditKind.of(entry) == AuditKind.CHANGE
        && (status == 401 || (entry.path("user").asText().isEmpty() && status != 403));
  }

  /** Returns the entry's time; {@code Instant.EPOCH} if it has none. */
  public static Instant at(JsonNode entry) {
    try {
      return Instant.parse(entry.path("at").asText());
    } catch (DateTimeException e) {
      return Instant.EPOCH;
    }
  }

  /** Returns the entry's number in its series; 0 if it has none. */
  static long sequence(JsonNode entry) {
    return entry.path("sequence").asLong();
  }

  /** Parses JSON; returns a missing node if the text is damaged or truncated. */
  public static JsonNode parse(String text) {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      return Json.MAPPER.missingNode();
    }
  }

  /** Adds a change's kind and summary, and its volumes if it was stored without them. */
  public static JsonNode completed(JsonNode entry) {
    if (entry.has("kind") || !entry.isObject()) {
      return entry;
    }
    JsonNode body = parse(entry.path("body").asText());
    ObjectNode change = entry.deepCopy();
    change
        .put("kind", AuditKind.CHANGE.toString())
        .put("summary", sentence(entry.path("request").asText(), entry, body));
    if (!entry.has("volumes")) {
      volumes(entry.path("request").asText(), body, List.of())
          .forEach(change.putArray("volumes")::add);
    }
    return change;
  }

  /**
   * A copy of about 2 KiB at most, for a receiver that can't take the whole entry. It still says
   * who did what and when, and has the field {@code shortened}.
   */
  public static JsonNode shortened(JsonNode entry) {
    ObjectNode copy = Json.MAPPER.createObjectNode();
    for (var field : completed(entry).properties()) {
      JsonNode value = field.getValue();
      if (value.isTextual()) {
        copy.put(field.getKey(), Words.shortened(value.asText(), SHORTENED_CHARACTERS));
      } else if (value.isValueNode()) {
        copy.set(field.getKey(), value);
      } else if (field.getKey().equals("volumes")) {
        value.valueStream().limit(SHORTENED_VOLUMES).forEach(copy.putArray("volumes")::add);
      }
    }
    return copy.put("shortened", true);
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
        JsonDiff.inWords(
            entry.has("changes")
                ? entry.path("changes")
                : JsonDiff.between(Json.MAPPER.missingNode(), withoutUnusedOptions(body)));
    if (what.isEmpty() && entry.has("changes")) {
      what = "nothing changed";
    }
    String detail = entry.path("detail").asText();
    return ControlCharacters.escapeLine(
        opening
            + (what.isEmpty() ? "" : ": " + what)
            + (detail.isEmpty() ? "" : " (" + detail + ")"));
  }

  /** Clients send an option that the user didn't choose as false, and no rate limit as 0. */
  private static JsonNode withoutUnusedOptions(JsonNode body) {
    if (!(body instanceof ObjectNode fields) || fields.size() < 2) {
      return body;
    }
    ObjectNode chosen = fields.deepCopy();
    chosen
        .properties()
        .removeIf(
            each ->
                each.getValue().equals(BooleanNode.FALSE)
                    || (each.getKey().equals("bytesPerSecond") && each.getValue().asLong() == 0));
    return chosen;
  }

  /**
   * The volumes that a request names, also by their snapshots, and the others.
   *
   * @param request its method and path
   */
  public static List<String> volumes(String request, JsonNode body, List<String> others) {
    List<String> names = new ArrayList<>();
    Matcher path = VOLUME_IN_PATH.matcher(request);
    if (path.find()) {
      names.add(path.group(1));
    }
    List<String> fields = new ArrayList<>(VOLUME_FIELDS);
    // Elsewhere, these two name users, channels, servers and senders.
    if (request.matches("\\w+ /v1/volumes(/[^/]+/name)?/?(\\?.*)?")) {
      fields.addAll(List.of("name", "from"));
    }
    for (String field : fields) {
      JsonNode value = body.path(field);
      (value.isArray() ? value.valueStream() : Stream.of(value))
          .filter(JsonNode::isTextual)
          .forEach(name -> names.add(name.asText()));
    }
    return Stream.concat(names.stream(), others.stream())
        .map(name -> name.split(":", 2)[0])
        .filter(VOLUME_NAME.asMatchPredicate())
        .distinct()
        .toList();
  }
}
