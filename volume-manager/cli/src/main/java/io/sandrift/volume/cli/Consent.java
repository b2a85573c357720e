package io.sandrift.volume.cli;

import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/**
 * The {@code --yes} option and the confirmation prompt of destructive commands. A command mixes in
 * one of three policies, which differ in what happens without the option.
 */
public final class Consent {

  private Consent() {}

  /** Asks at a terminal, and lets scripts continue without asking. */
  public static final class AtTerminal {
    @Option(
        names = {"-y", "--yes"},
        description = "Don't ask. Without a terminal, the command continues anyway.")
    private boolean isGiven;

    /** Ends the command if the user declines. */
    public void require(Supplier<String> question) {
      if (!isGiven) {
        Terminal.user().ifPresent(user -> ask(user, question.get()));
      }
    }

    /**
     * Prints the command's risks to redundancy or data, and asks for confirmation if there are any.
     */
    public void require(List<String> costs, PrintWriter err) {
      require(costs, err, Terminal.user());
    }

    void require(List<String> costs, PrintWriter err, Optional<Predicate<String>> terminal) {
      costs.forEach(cost -> err.println("Warning: " + ControlCharacters.escapeLine(cost)));
      err.flush();
      if (!costs.isEmpty() && !isGiven) {
        terminal.ifPresent(user -> ask(user, "Continue?"));
      }
    }
  }

  /** Asks at a terminal, and refuses scripts. */
  public static final class Always {
    @Option(
        names = {"-y", "--yes"},
        description = "Don't ask. Without a terminal, this is required.")
    private boolean isGiven;

    /** Ends the command if the user declines, or can't be asked. */
    public void require(Supplier<String> question) {
      require(question, ExitCode.USAGE);
    }

    public void require(Supplier<String> question, int exitCodeOfScripts) {
      if (isGiven) {
        return;
      }
      String words = question.get(); // fails first if there is nothing to ask about
      Optional<Predicate<String>> user = Terminal.user();
      if (user.isEmpty()) {
        throw new CommandFailure(
            exitCodeOfScripts,
            "nothing was changed, since there is no terminal to ask at; repeat with --yes");
      }
      ask(user.get(), words);
    }
  }

  /** Never asks: the command shows what it would do, and succeeds. */
  public static final class AfterPreview {
    @Option(
        names = {"-y", "--yes"},
        description = "Do it. Without this, the command only shows what it would do.")
    private boolean isGiven;

    public boolean isGiven() {
      return isGiven;
    }
  }

  private static void ask(Predicate<String> user, String question) {
    if (!user.test(ControlCharacters.escapeLine(question))) {
      throw new CommandFailure(ExitCode.FAILURE, "nothing was changed");
    }
  }
}
