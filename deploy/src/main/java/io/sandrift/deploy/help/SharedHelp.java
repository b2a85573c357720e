package io.sandrift.deploy.help;

import io.sandrift.volume.cli.ExitCode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Adds the common parts to every command's help: {@code --help}, the headings, and the usual exit
 * codes. A command declares only its description, its examples as {@code footer}, and the exit
 * codes that differ.
 */
public final class SharedHelp {

  private static final Map<String, String> LOCAL_CODES =
      UsageMessageSpec.keyValuesMap(
          ExitCode.OK_LINE, "1:a step has failed; the message says why", ExitCode.USAGE_LINE);
  private static final Map<String, String> REMOTE_CODES =
      UsageMessageSpec.keyValuesMap(
          ExitCode.OK_LINE,
          ExitCode.FAILURE_LINE,
          ExitCode.USAGE_LINE,
          ExitCode.UNREACHABLE_LINE,
          ExitCode.DENIED_LINE);

  private SharedHelp() {}

  /** Completes the help of a command, and of all below it. */
  public static void addTo(CommandLine line) {
    CommandSpec command = line.getCommandSpec();
    if (command.helpCommand() || command.mixinStandardHelpOptions()) {
      return; // 'help' has its own, and an alias leads here a second time.
    }
    command.mixinStandardHelpOptions(true).versionProvider(command.root().versionProvider());
    command.preprocessor(
        (words, spec, none, info) -> {
          DashedValues.allowIfUnambiguous(spec, words);
          return false;
        });
    UsageMessageSpec usage = command.usageMessage();
    usage.sortOptions(false).autoWidth(true).longOptionsMaxWidth(28);
    usage.exitCodeListHeading("%nExit codes:%n").exitCodeList(exitCodes(line));
    if (usage.footer().length > 0) {
      usage.footerHeading("%nExamples:%n");
    }
    if (!(command.userObject() instanceof Runnable)) {
      usage.synopsisSubcommandLabel("COMMAND");
    }
    line.getSubcommands().values().forEach(SharedHelp::addTo);
  }

  private static Map<String, String> exitCodes(CommandLine line) {
    Map<String, String> codes = new TreeMap<>(callsAServer(line) ? REMOTE_CODES : LOCAL_CODES);
    codes.putAll(line.getCommandSpec().usageMessage().exitCodeList());
    return codes;
  }

  private static boolean callsAServer(CommandLine line) {
    return line.getCommandSpec().findOption("--admin-ca") != null
        || line.getSubcommands().values().stream().anyMatch(SharedHelp::callsAServer);
  }

  /** Adds commands, which the help lists under a heading of their own. */
  public static void addGroup(CommandLine root, String heading, Object... commands) {
    int before = root.getSubcommands().size();
    for (Object command : commands) {
      root.addSubcommand(command);
    }
    var names = root.getSubcommands().keySet().stream().skip(before).toList();
    var sections = root.getHelpSectionMap();
    sections.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    sections.merge(
        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
        help -> {
          Map<String, Help> group = new LinkedHashMap<>(help.subcommands());
          group.keySet().retainAll(names);
          return "%n%s:%n%s".formatted(heading, help.commandList(group));
        },
        (above, group) -> before == 0 ? group : help -> above.render(help) + group.render(help));
  }
}
