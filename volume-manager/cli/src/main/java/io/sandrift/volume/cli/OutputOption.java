package io.sandrift.volume.cli;

import picocli.CommandLine.Option;

/** The option that chooses the output format. */
public final class OutputOption {

  /** What the user types. */
  private enum Choice {
    table,
    wide,
    json,
    yaml
  }

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "How to print: ${COMPLETION-CANDIDATES} (default ${DEFAULT-VALUE}).")
  private Choice choice = Choice.table;

  /** The chosen format. */
  public OutputFormat format() {
    return isWide() ? OutputFormat.table : OutputFormat.valueOf(choice.name());
  }

  /** Whether tables also have their rarely needed columns. */
  public boolean isWide() {
    return choice == Choice.wide;
  }
}
