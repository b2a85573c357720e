package io.sandrift.volume.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.ExitCode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code sandrift trash}: the deleted volumes that can still be restored. */
@Command(
    name = "trash",
    description = {
      "List and empty the trash of deleted volumes.",
      "",
      "A deleted volume stays for the time of the setting volume.trash, unless its space is needed. 'sandrift volume restore' brings it back."
    },
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {TrashListCommand.class, TrashEmptyCommand.class},
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      ExitCode.NOT_FOUND_LINE,
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    },
    footerHeading = "%nExamples:%n",
    footer = {"  sandrift trash list", "  sandrift trash empty --yes"})
public final class TrashCommand implements Runnable {
  static final String PATH = "/v1/trash";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "say what to do: list or empty");
  }

  /** A time of an entry in the trash, to the second. */
  static String time(JsonNode entry, String field) {
    return Instant.parse(entry.path(field).asText()).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
