package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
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

  public AdminOption options() {
    return admin;
  }

  /** Whether the user has named a server, by an option or in the environment. */
  public boolean namesServer() {
    return admin.namesServer();
  }

  public OutputFormat format() {
    return output.format();
  }

  /** Whether the output is for people, who also get notes beside the result. */
  public boolean isTable() {
    return format() == OutputFormat.table;
  }

  /** Whether the user has asked for all details, with {@code -o wide}. */
  public boolean isWide() {
    return output.isWide();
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
    output.format().print(out(), result, () -> isWide() ? table.get().wide() : table.get());
  }

  /** Prints an answer as it was received, or a table of it. */
  public <T extends Record> void print(Answer<T> answer, Function<T, TextTable> table) {
    print(answer.json(), () -> table.apply(answer.value()));
  }

  /** Prints a further table after a blank line, if it has rows. */
  public void section(TextTable table) {
    if (table.size() > 0) {
      out().println();
      table.print(out());
    }
  }

  /** Prints a line that is not part of the result to standard error. */
  public void note(String line) {
    err().println(ControlCharacters.escapeLine(line));
    err().flush();
  }

  /**
   * Refuses arguments of the command above this one. Otherwise {@code schedule --every 1h remove
   * db} would remove all schedules, and {@code --admin} would be ignored.
   *
   * @param what the user is told to write later
   */
  public void requireNothingBefore(String what) {
    if (!command.parent().commandLine().getParseResult().matchedArgs().isEmpty()) {
      throw misuse("write " + what + " after '" + command.name() + "'");
    }
  }

  /** The failure of a command line that is wrong. */
  public ParameterException misuse(String advice) {
    return new ParameterException(command.commandLine(), advice);
  }
}
