package io.sandrift.volume.cli;

import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

/** A command has failed. Carries the exit code, and the message for the user. */
public final class CommandFailure extends RuntimeException {

  private final int exitCode;

  /**
   * @param exitCode one of {@link ExitCode}
   * @param message what is wrong and what to do, without a full stop
   */
  public CommandFailure(int exitCode, String message) {
    this(exitCode, message, null);
  }

  public CommandFailure(int exitCode, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  public int exitCode() {
    return exitCode;
  }

  /**
   * Reports an error in a command line, and points to the help instead of printing it, because the
   * whole help would hide the error. Hidden options are suggested too.
   */
  public static CommandLine.IParameterExceptionHandler usageHandler() {
    return (exception, arguments) -> {
      CommandLine command = exception.getCommandLine();
      PrintWriter err = command.getErr();
      err.println(command.getColorScheme().errorText("sandrift: " + told(exception)).toString());
      if (exception instanceof UnmatchedArgumentException unmatched) {
        suggestion(command, unmatched.getUnmatched().get(0))
            .ifPresent(near -> err.println("Did you mean " + near + "?"));
      }
      err.println("'" + command.getCommandSpec().qualifiedName() + " --help' shows what there is.");
      err.flush();
      return ExitCode.USAGE;
    };
  }

  /** Removes the secret of a device's URL from a message that may repeat an argument. */
  private static String told(Exception failure) {
    String message = String.valueOf(failure.getMessage());
    return message.contains(InvalidPathException.class.getSimpleName())
        ? unnamed()
        : message.replaceAll("iscsi://[^ ]*@", "iscsi://***@");
  }

  private static String unforeseen(Exception failure) {
    return failure instanceof InvalidPathException ? unnamed() : failure.toString();
  }

  /**
   * Explains a file name that Java can't encode, because it takes the encoding of file names from
   * the locale.
   */
  private static String unnamed() {
    return "a file name has letters that this session's locale has no code for; repeat with"
        + " LC_ALL=C.UTF-8 before the command";
  }

  private static Optional<String> suggestion(CommandLine command, String word) {
    Set<String> known = new TreeSet<>();
    if (word.startsWith("-")) {
      command.getCommandSpec().options().forEach(option -> known.addAll(List.of(option.names())));
    } else {
      known.addAll(command.getSubcommands().keySet());
    }
    return Nearest.to(word.split("=", 2)[0], known);
  }

  /** Reports each failure in one line on standard error. An unexpected failure has exit code 1. */
  public static CommandLine.IExecutionExceptionHandler handler() {
    return (exception, command, parsed) -> {
      String message =
          exception instanceof CommandFailure ? told(exception) : unforeseen(exception);
      command
          .getErr()
          .println(command.getColorScheme().errorText("sandrift: " + message).toString());
      command.getErr().flush();
      return exception instanceof CommandFailure failure ? failure.exitCode() : ExitCode.FAILURE;
    };
  }
}
