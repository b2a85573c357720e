package io.sandrift.volume.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.cli.Warnings;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code sandrift volume set}. */
@Command(
    name = "set",
    description = "Change how a volume is used. Sessions that are there stay as they are.",
    modelTransformer = PropertyOptions.OfChange.class,
    exitCodeList = ExitCode.NOT_FOUND_LINE,
    footer = {
      "  sandrift volume set db --multipath",
      "  sandrift volume set db --no-multipath",
      "  sandrift volume set db --cache-mode write-through",
      "  sandrift volume set db --disk-class hdd",
      "  sandrift volume set db --service-class gold"
    })
final class VolumeSetCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Mixin private AdminOption admin = new AdminOption();
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    ObjectNode changes = PropertyOptions.asked(spec);
    if (changes.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "say what to change: "
              + PropertyOptions.changeable().stream()
                  .map(PropertyOptions::name)
                  .collect(Collectors.joining(", ")));
    }
    JsonNode volume = admin.connect().put(name.path() + "/properties", changes);
    output.format().print(spec.commandLine().getOut(), volume, () -> VolumeViews.one(volume));
    Warnings.tell(volume, output.format(), spec.commandLine().getErr());
  }
}
