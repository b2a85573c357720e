package io.sandrift.volume.cli.volume;

import io.sandrift.volume.cli.ExitCode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;

/** {@code sandrift trash}: the deleted volumes that can still be restored. */
@Command(
    name = "trash",
    description = {
      "List and empty the trash of deleted volumes.",
      "",
      "A deleted volume stays for the time of the setting volume.trash, unless its space is needed. 'sandrift volume restore' brings it back."
    },
    subcommands = {TrashListCommand.class, TrashEmptyCommand.class},
    exitCodeList = ExitCode.NOT_FOUND_LINE,
    footer = {"  sandrift trash list", "  sandrift trash empty --yes"})
public final class TrashCommand {
  static final String PATH = "/v1/trash";

  /** A time of an entry in the trash, to the second. */
  static String time(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
