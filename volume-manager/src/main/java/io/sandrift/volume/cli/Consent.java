package io.sandrift.volume.cli;

import io.sandrift.volume.text.Visible;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Option;

/** Says beforehand what safety or data a command costs, and asks at a terminal. Scripts go on. */
public final class Consent {

  @Option(
      names = {"-y", "--yes"},
      description = "Don't ask at a terminal when this costs safety or data.")
  private boolean isGiven;

  /**
   * @param costs sentences; nothing is asked if there is none
   * @throws CommandFailure if the user declines
   */
  public void require(List<String> costs, PrintWriter err) {
    require(
        costs,
        err,
        () -> Terminal.console().map(console -> Terminal.agrees(console, "Go on?")).orElse(true));
  }

  void require(List<String> costs, PrintWriter err, BooleanSupplier agrees) {
    costs.forEach(cost -> err.println("Warning: " + Visible.line(cost)));
    err.flush();
    if (!costs.isEmpty() && !isGiven && !agrees.getAsBoolean()) {
      throw new CommandFailure(ExitCode.FAILURE, "nothing was changed");
    }
  }
}
