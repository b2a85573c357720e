package io.sandrift.volume.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeProperty;
import io.sandrift.volume.cli.TextConverter;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates a command-line option for each volume property, for {@code sandrift volume create},
 * {@code set} and {@code limit}.
 */
final class PropertyOptions {

  /** Before the options that all commands have. */
  private static final int FIRST = -2;

  private PropertyOptions() {}

  /** Gives a command the options for all properties that can be set at a volume's creation. */
  static final class OfCreation implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      VolumeProperties.ALL.forEach(property -> command.addOption(option(property).build()));
      return command;
    }
  }

  /** Gives a command the options for what may change; the size has a command of its own. */
  static final class OfChange implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      for (VolumeProperty property : changeable()) {
        command.addOption(
            option(property)
                .negatable(property.isSwitch())
                .description(property.description() + ".")
                .build());
      }
      return command;
    }
  }

  /** Gives a command the options for limits. */
  static final class OfLimits implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      for (VolumeProperty property : VolumeProperties.LIMITS) {
        command.addOption(option(property).description(property.description() + ".").build());
      }
      return command;
    }
  }

  static List<VolumeProperty> changeable() {
    return VolumeProperties.CHANGEABLE.stream()
        .filter(property -> !property.field().equals("sizeBytes"))
        .toList();
  }

  /** Only the properties that the user has given. */
  static PropertyValues asked(CommandSpec command) {
    ObjectNode asked = JsonNodeFactory.instance.objectNode();
    for (VolumeProperty property : VolumeProperties.ALL) {
      Object value =
          command.commandLine().getParseResult().matchedOptionValue(name(property), (Object) null);
      if (value instanceof Boolean isOn) {
        asked.set(property.field(), BooleanNode.valueOf(isOn));
      } else if (value instanceof JsonNode said) {
        asked.set(property.field(), said);
      }
    }
    return PropertyValues.of(VolumeProperties.ALL, asked);
  }

  /** {@code Stripe unit} is {@code --stripe-unit}. */
  static String name(VolumeProperty property) {
    return "--" + property.title().toLowerCase(Locale.ROOT).replace(' ', '-');
  }

  private static OptionSpec.Builder option(VolumeProperty property) {
    String name = name(property);
    OptionSpec.Builder option =
        name.equals("--size") ? OptionSpec.builder("-s", name) : OptionSpec.builder(name);
    option.order(FIRST);
    if (property.isSwitch()) {
      return option
          .type(boolean.class)
          .fallbackValue("true")
          .description(property.description() + ".");
    }
    if (!property.choices().isEmpty()) {
      option.completionCandidates(property.choices());
    }
    boolean hasNoDefault = property.byDefault().isEmpty();
    return option
        .type(JsonNode.class)
        .converters(new TextConverter<>(property::parse))
        .paramLabel(label(property))
        .description(
            property.description()
                + (hasNoDefault ? "." : " (default " + property.defaultInWords() + ")."));
  }

  private static String label(VolumeProperty property) {
    if (property.isRate()) {
      return "RATE";
    }
    if (property.isSize()) {
      return "SIZE";
    }
    return property.isNumber()
        ? "N"
        : property.title().replaceFirst(".* ", "").toUpperCase(Locale.ROOT);
  }
}
