package io.sandrift.volume.cli;

import java.nio.file.InvalidPathException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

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

  /** Prints an error, which may repeat an argument, without the secret of a device's URL. */
  public static void report(CommandLine command, String message) {
    String told =
        message.contains(InvalidPathException.class.getSimpleName())
            ? unnamed()
            : message.replaceAll("iscsi://[^ ]*@", "iscsi://***@");
    command.getErr().println(command.getColorScheme().errorText("sandrift: " + told).toString());
    command.getErr().flush();
  }

  /**
   * Explains a file name that Java can't encode, because it takes the encoding of file names from
   * the locale.
   */
  private static String unnamed() {
    return "a file name has letters that this session's locale has no code for; repeat with"
        + " LC_ALL=C.UTF-8 before the command";
  }

  /** Reports each failure in one line on standard error. An unexpected failure has exit code 1. */
  public static CommandLine.IExecutionExceptionHandler handler() {
    return (exception, command, parsed) -> {
      report(
          command,
          exception instanceof CommandFailure
              ? String.valueOf(exception.getMessage())
              : exception.toString());
      return exception instanceof CommandFailure failure ? failure.exitCode() : ExitCode.FAILURE;
    };
  }
}
