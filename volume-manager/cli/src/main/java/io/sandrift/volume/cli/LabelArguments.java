package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.text.ControlCharacters;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads labels and selectors from the command line, and prints labels. */
public final class LabelArguments {
  /** Describes the arguments of the commands that change labels. */
  public static final String CHANGES = "KEY=VALUE sets a label, and KEY- removes one.";

  /** Describes the option that filters a list. */
  public static final String SELECTOR =
      "Only those with these labels: KEY=VALUE, KEY!=VALUE, KEY or !KEY. All must hold; repeat, or separate by commas.";

  private LabelArguments() {}

  /**
   * Turns {@code KEY=VALUE} and {@code KEY-} into the API's field {@code labels}.
   *
   * @throws CommandFailure if an argument is neither
   */
  public static ObjectNode changes(List<String> arguments) {
    ObjectNode changes = JsonNodeFactory.instance.objectNode();
    for (String argument : arguments) {
      int equals = argument.indexOf('=');
      if (equals >= 0) {
        changes.put(argument.substring(0, equals), argument.substring(equals + 1));
      } else if (argument.endsWith("-")) {
        changes.putNull(argument.substring(0, argument.length() - 1));
      } else {
        throw new CommandFailure(
            ExitCode.USAGE,
            "'"
                + ControlCharacters.escapeLine(argument)
                + "' is no label; write KEY=VALUE, such as tier=gold");
      }
    }
    try {
      Labels.of(changes);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE, ControlCharacters.escapeLine(String.valueOf(e.getMessage())), e);
    }
    return changes;
  }

  /** As {@link #changes}; a missing node if there are none. */
  public static JsonNode ifAny(List<String> arguments) {
    return arguments.isEmpty() ? MissingNode.getInstance() : changes(arguments);
  }

  /** The labels of a volume or a snapshot, as in {@code team=web,tier=gold}. */
  public static String shown(Map<String, String> labels) {
    return labels.entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
  }
}
