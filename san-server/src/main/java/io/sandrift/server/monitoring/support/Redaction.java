package io.sandrift.server.monitoring.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes secrets from text: those that the server knows, and whatever has the form of one. Logs
 * and answers should hold none anyway; this is for what a user or a library has put there. Pure.
 */
public final class Redaction {
  static final String HIDDEN = "(hidden)";

  /** Hiding a shorter secret would hide ordinary words, and so give it away. */
  private static final int MIN_CHARACTERS = 6;

  private static final Pattern SECRET_NAME =
      Pattern.compile("(?i)(secret|token|password|passphrase)(url|key)?$");

  /** The first group of each stays. */
  private static final List<Pattern> FORMS =
      Stream.of(
              "()-----BEGIN [A-Z ]*PRIVATE KEY-----[\\s\\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)",
              "()(?:sdt_|sdh1?_|sandrift1-)[\\w-]{20,}",
              "(\\b(?:Bearer|Basic) )[\\w.~+/=-]{16,}",
              "(://)[^\\s/]+(?=@)",
              "(?i)((?:secret|token|password|passphrase|signature|credential)(?:[_-]?(?:url|key))?=)[^\\s&]+")
          .map(Pattern::compile)
          .toList();

  private final List<String> secrets;

  public Redaction(Collection<String> known) {
    this.secrets =
        known.stream()
            .map(String::strip)
            .filter(secret -> secret.length() >= MIN_CHARACTERS)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  public String text(String text) {
    String clean = text;
    for (String secret : secrets) {
      clean = clean.replace(secret, HIDDEN);
    }
    for (Pattern form : FORMS) {
      clean = form.matcher(clean).replaceAll("$1" + HIDDEN);
    }
    return clean;
  }

  /** A copy without secrets in its strings, and without the strings that are named as secrets. */
  public JsonNode json(JsonNode node) {
    if (node.isArray()) {
      ArrayNode copy = JsonNodeFactory.instance.arrayNode();
      node.forEach(element -> copy.add(json(element)));
      return copy;
    }
    if (node.isObject()) {
      ObjectNode copy = JsonNodeFactory.instance.objectNode();
      for (var field : node.properties()) {
        JsonNode value = field.getValue();
        boolean isSecret =
            value.isTextual()
                && !value.asText().matches("|true|false")
                && SECRET_NAME.matcher(field.getKey()).find();
        copy.set(text(field.getKey()), isSecret ? TextNode.valueOf(HIDDEN) : json(value));
      }
      return copy;
    }
    return node.isTextual() ? TextNode.valueOf(text(node.asText())) : node;
  }
}
