package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The options of all commands that call a server: its address, and the output format. */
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

  /** Whether the user has named a server, by an option or in the environment. */
  public boolean namesServer() {
    return admin.namesServer();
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
