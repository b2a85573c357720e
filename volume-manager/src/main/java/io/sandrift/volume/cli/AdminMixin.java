package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The options that all commands which call a server share: the server's address, the output format,
 * and the help. A command whose exit codes have further meanings has its own list of them.
 */
@Command(
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    },
    footerHeading = "%nExamples:%n")
public class AdminMixin {

  @Mixin private AdminOption admin = new AdminOption();
  @Mixin private OutputOption output = new OutputOption();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  public AdminClient connect() {
    AdminClient server = admin.connect();
    TargetArguments.check(command, server);
    return server;
  }

  public OutputFormat format() {
    return output.format();
  }

  public CommandSpec command() {
    return command;
  }

  public PrintWriter out() {
    return command.commandLine().getOut();
  }

  /** The stream for anything but the result, such as progress. */
  public PrintWriter err() {
    return command.commandLine().getErr();
  }

  public void print(JsonNode result, Supplier<TextTable> table) {
    output.format().print(out(), result, table);
  }
}
