package io.sandrift.server.settings;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.sandrift.volume.files.TextFile;
import io.sandrift.volume.text.SpellingSuggestion;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects settings from a YAML file, the environment and flags. Each source is read as text.
 * {@link #conclude} reports all mistakes together, so that users need not fix them one start at a
 * time. Used by one thread.
 */
public final class SettingsReader {

  private static final YAMLFactory YAML =
      YAMLFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  /** A path up to the end of its last part that has a list's separator, or a leading "~". */
  private static final Pattern ODD_DIRECTORY =
      Pattern.compile(".*(?:[,;][^/]*|[: ](?=/))|~(?=/|$)");

  private record Given(String text, String source) {}

  private final Map<String, Setting<?>> declared = new LinkedHashMap<>();
  private final Map<Setting<?>, Given> given = new HashMap<>();
  private final List<String> problems = new ArrayList<>();

  public SettingsReader() {
    ServerSettings.all().forEach(setting -> declared.put(setting.key(), setting));
  }

  /** Takes the settings of a YAML file; keys may be nested or have dots. All documents count. */
  public SettingsReader file(Path path) {
    String source = "settings file " + path;
    try (YAMLParser parser = YAML.createParser(TextFile.read(path))) {
      while (parser.nextToken() != null) {
        JsonNode document = asTyped(parser);
        if (document.isObject()) {
          flatten("", document, source);
        } else if (!text(document).isEmpty() || document.isArray()) {
          problems.add(source + " is no YAML mapping; expected lines 'key: value'");
        }
      }
    } catch (JsonProcessingException e) {
      problems.add(source + " is no valid YAML: " + describe(e));
    } catch (IOException e) {
      problems.add("settings file: " + e.getMessage());
    }
    return this;
  }

  /**
   * The value at the parser with every scalar as the text that was typed. YAML itself takes {@code
   * no} for false and {@code 01} for 1, but only the setting's type knows what is meant.
   */
  private static JsonNode asTyped(YAMLParser yaml) throws IOException {
    if (yaml.isCurrentAlias()) {
      throw new JsonParseException(
          yaml, "*" + yaml.getText() + " is an alias; write the value itself, or quote it");
    }
    switch (yaml.currentToken()) {
      case START_OBJECT -> {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        while (yaml.nextToken() != JsonToken.END_OBJECT) {
          String key = yaml.currentName();
          yaml.nextToken();
          object.set(key, asTyped(yaml));
        }
        return object;
      }
      case START_ARRAY -> {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        while (yaml.nextToken() != JsonToken.END_ARRAY) {
          if (yaml.currentToken().isStructStart()) {
            throw new JsonParseException(
                yaml, "a list holds only plain values; quote one that has brackets or ': '");
          }
          array.add(asTyped(yaml));
        }
        return array;
      }
      case VALUE_NULL -> {
        return NullNode.getInstance();
      }
      default -> {
        return TextNode.valueOf(yaml.getText());
      }
    }
  }

  /** The parser's message on one line. That of a syntax error names the place itself. */
  private static String describe(JsonProcessingException failure) {
    String message =
        failure
            .getOriginalMessage()
            .replaceAll("\n in 'reader', (line \\d+).*\n.*\n.*", " in $1")
            .strip()
            .replace("\n", ", ");
    return message.contains(" in line ") || failure.getLocation() == null
        ? message
        : message + " in line " + failure.getLocation().getLineNr();
  }

  /** Takes the settings' variables among {@code environment}; others are not looked at. */
  public SettingsReader environment(Map<String, String> environment) {
    for (Setting<?> setting : declared.values()) {
      String text = environment.get(setting.variable());
      if (text != null) {
        given.put(setting, new Given(text, "environment variable " + setting.variable()));
      }
    }
    return this;
  }

  /** Takes the setting's flag of the command line. */
  public SettingsReader flag(Setting<?> setting, String text) {
    return flag(setting, setting.flag(), text);
  }

  /** Takes a command's own option that stands for a setting. */
  public SettingsReader flag(Setting<?> setting, String option, String text) {
    given.put(setting, new Given(text, "option " + option));
    return this;
  }

  /** Takes a value that every other source overrides. Call it after those. */
  public SettingsReader unlessGiven(Setting<?> setting, String text, String source) {
    given.putIfAbsent(setting, new Given(text, source));
    return this;
  }

  public boolean isGiven(Setting<?> setting) {
    return given.containsKey(setting);
  }

  /** A setting's value so far; its default if it is wrong, which {@link #conclude} reports. */
  public <T> T peek(Setting<T> setting) {
    Given text = given.get(setting);
    try {
      return text == null ? setting.defaultValue() : setting.parse(text.text());
    } catch (IllegalArgumentException e) {
      return setting.defaultValue();
    }
  }

  /**
   * All settings with their values.
   *
   * @throws SettingsException listing every unknown key and every value out of range
   */
  public NodeSettings conclude() throws SettingsException {
    Map<Setting<?>, Object> values = new HashMap<>();
    given.forEach(
        (setting, text) -> {
          try {
            values.put(setting, setting.parse(text.text()));
          } catch (IllegalArgumentException e) {
            problems.add(refusal(setting, text) + ambiguity(e));
          }
        });
    NodeSettings settings = new NodeSettings(values);
    checkTogether(settings);
    if (!problems.isEmpty()) {
      throw new SettingsException(problems);
    }
    return settings;
  }

  private void checkTogether(NodeSettings settings) {
    checkDataDirectory(settings.get(ServerSettings.DATA_DIR));
    int firstBurst = settings.get(ServerSettings.ISCSI_FIRST_BURST);
    int maxBurst = settings.get(ServerSettings.ISCSI_MAX_BURST);
    if (firstBurst > maxBurst) {
      problems.add(
          "iscsi.first-burst "
              + firstBurst
              + " is more than iscsi.max-burst "
              + maxBurst
              + "; RFC 7143 clause 13.14 wants it no larger");
    }
    boolean isInside = settings.get(ServerSettings.ZOOKEEPER_CONNECT).isEmpty();
    if (isInside) {
      for (Setting<String> forEnsemble :
          List.of(
              ServerSettings.ZOOKEEPER_USER,
              ServerSettings.ZOOKEEPER_PASSWORD_FILE,
              ServerSettings.ZOOKEEPER_TLS_AUTHORITY,
              ServerSettings.ZOOKEEPER_TLS_IDENTITY)) {
        if (!settings.get(forEnsemble).isEmpty()) {
          problems.add(
              forEnsemble.key()
                  + " is for an ensemble, and zookeeper.connect names none: the ZooKeeper that runs"
                  + " inside has a password of its own");
        }
      }
    }
    if (!isInside && settings.get(ServerSettings.ZOOKEEPER_EMBEDDED_PORT) != 0) {
      problems.add(
          "zookeeper.embedded-port and zookeeper.connect exclude each other: with an ensemble, no"
              + " ZooKeeper runs inside");
    }
  }

  /** The directory is made if it is missing, so a list or a "~" would become part of its name. */
  private void checkDataDirectory(String text) {
    Matcher odd = ODD_DIRECTORY.matcher(text);
    if (odd.lookingAt() && !new File(odd.group()).isDirectory()) {
      problems.add(
          "data-dir '%s' %s; if you do mean this name, make the directory first"
              .formatted(
                  text,
                  odd.group().equals("~")
                      ? "begins with a '~' that no shell has expanded, so write the whole path"
                      : "looks like a list, and a server has one directory: join disks with LVM or RAID, or run a server for each"));
    }
  }

  /** The range alone doesn't explain why a value that seems to lie in it was refused. */
  private static String ambiguity(IllegalArgumentException refusal) {
    String why = String.valueOf(refusal.getMessage());
    return why.contains(" may mean ") ? "; " + why : "";
  }

  private static String refusal(Setting<?> setting, Given given) {
    String text = given.text();
    return setting.key()
        + " = '"
        + (text.length() > 200 ? text.substring(0, 200) + "..." : text)
        + "' ("
        + given.source()
        + ") is not accepted; expected "
        + setting.range()
        + (setting.unit().equals("-") ? "" : " [" + setting.unit() + "]")
        + ", such as "
        + (setting.defaultText().isEmpty() ? "an empty text" : setting.defaultText());
  }

  private void flatten(String prefix, JsonNode node, String source) {
    node.properties()
        .forEach(
            entry -> {
              String key = prefix + entry.getKey();
              JsonNode value = entry.getValue();
              Setting<?> setting = declared.get(key);
              if (setting != null && (!value.isObject() || value.isEmpty())) {
                String text = text(value);
                if (given.put(setting, new Given(text, source)) != null) {
                  problems.add(key + " is set twice in " + source);
                }
              } else if (value.isObject() && (!value.isEmpty() || isGroup(key))) {
                flatten(key + ".", value, source);
              } else if (!isEmptySection(key, value)) {
                problems.add(
                    "unknown setting '"
                        + key
                        + "' in "
                        + source
                        + closest(key).map(near -> "; did you mean " + near + "?").orElse("")
                        + " (sandrift server --help-settings lists them all)");
              }
            });
  }

  /** Whether it is a known section whose settings are all commented out. */
  private boolean isEmptySection(String key, JsonNode value) {
    return value.isValueNode() && text(value).isEmpty() && isGroup(key);
  }

  private boolean isGroup(String key) {
    return declared.keySet().stream().anyMatch(each -> each.startsWith(key + "."));
  }

  private static String text(JsonNode value) {
    if (!value.isArray()) {
      return value.isNull() ? "" : value.asText();
    }
    StringJoiner joined = new StringJoiner(",");
    value.forEach(element -> joined.add(element.asText()));
    return joined.toString();
  }

  private Optional<String> closest(String key) {
    return SpellingSuggestion.to(key, declared.keySet());
  }
}
