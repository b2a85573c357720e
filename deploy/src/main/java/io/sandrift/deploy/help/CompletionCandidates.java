package io.sandrift.deploy.help;

import io.sandrift.volume.api.backups.BackupStatusView;
import io.sandrift.volume.api.backups.BackupTargetView;
import io.sandrift.volume.api.cluster.ServerList;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.api.snapshots.SnapshotList;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.api.volumes.TrashView;
import io.sandrift.volume.api.volumes.VolumeList;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.CommandFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Computes shell completions for the last word of a command line. They are the choices that the
 * option's help lists, or names from the cluster, such as volumes and servers.
 */
@Command
final class CompletionCandidates {

  /** A description such as "off, advise, roles or full." */
  private static final Pattern CHOICES =
      Pattern.compile("[a-z0-9-]+(, [a-z0-9-]+)* or [a-z0-9-]+(?=\\.| \\()");

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  @Mixin private AdminOption admin = new AdminOption();

  private CompletionCandidates() {}

  /**
   * Returns none if no server answers, since an error would garble the prompt.
   *
   * @param line up to the cursor, beginning with the program's name
   */
  static List<String> after(CommandSpec root, String line) {
    List<String> words =
        List.of(line.stripLeading().replaceAll("( --[a-z-]+)=", "$1 ").split("\\s+", -1));
    String begun = words.get(words.size() - 1);
    CompletionCandidates candidates = new CompletionCandidates();
    try {
      new CommandLine(candidates)
          .setUnmatchedArgumentsAllowed(true)
          .parseArgs(words.toArray(String[]::new));
      return expected(root, words.subList(0, words.size() - 1))
          .flatMap(candidates::of)
          .filter(value -> value.startsWith(begun) && value.matches("[\\w.:-]+"))
          .toList();
    } catch (CommandFailure | ParameterException e) {
      return List.of();
    }
  }

  /** The option or parameter that would take the next word. */
  private static Stream<? extends ArgSpec> expected(CommandSpec root, List<String> words) {
    CommandSpec command = root;
    List<String> parameters = new ArrayList<>();
    for (int i = 1; i < words.size(); i++) {
      CommandLine below = command.subcommands().get(words.get(i));
      OptionSpec option = command.optionsMap().get(words.get(i));
      if (below != null) {
        command = below.getCommandSpec();
      } else if (!words.get(i).startsWith("-")) {
        parameters.add(words.get(i));
      } else if (option != null && option.arity().min() > 0 && ++i == words.size()) {
        return Stream.of(option);
      }
    }
    return command.positionalParameters().stream()
        .filter(each -> each.index().contains(parameters.size()));
  }

  private Stream<String> of(ArgSpec argument) {
    if (argument.completionCandidates() != null) {
      return StreamSupport.stream(argument.completionCandidates().spliterator(), false);
    }
    Matcher choices = CHOICES.matcher(String.join(" ", argument.description()));
    if (choices.lookingAt()) {
      return Stream.of(choices.group().split(", | or "));
    }
    return switch (kind(argument)) {
      case "VOLUME", "VOLUME[:NAME]" -> volumes();
      case "NEW SNAPSHOT" -> volumes().map(name -> name + ":");
      case "DELETED" ->
          server().get("/v1/trash", TrashView.class).value().volumes().stream()
              .map(TrashView.Entry::name);
      case "VOLUME:NAME" ->
          server()
              .list("/v1/snapshots", "snapshots", SnapshotList.class)
              .value()
              .snapshots()
              .stream()
              .map(SnapshotView::name);
      case "TARGET" ->
          server().get("/v1/backups", BackupStatusView.class).value().targets().stream()
              .map(BackupTargetView::name);
      case "SERVER" ->
          server().get("/v1/servers", ServerList.class).value().servers().stream()
              .map(ServerView::id);
      default -> Stream.empty();
    };
  }

  /** What an argument names. That is its label, unless the label is as vague as NAME or ID. */
  private static String kind(ArgSpec argument) {
    String label = argument.paramLabel();
    if (argument instanceof OptionSpec option) {
      return switch (option.longestName()) {
        case "--volume", "--into" -> "VOLUME";
        case "--server" -> "SERVER";
        default -> label;
      };
    }
    String command = argument.command().qualifiedName().replaceFirst("\\S+ ", "");
    return switch (command) {
      case "volume create", "backup target add" -> "NEW";
      case "snapshot create" -> "NEW SNAPSHOT";
      case "volume restore", "trash empty" -> "DELETED";
      default ->
          (command + " " + label).matches("volume .* NAME")
              ? "VOLUME"
              : command.startsWith("server ") ? "SERVER" : label;
    };
  }

  private Stream<String> volumes() {
    return server().list("/v1/volumes", "volumes", VolumeList.class).value().volumes().stream()
        .map(VolumeView::name);
  }

  private AdminClient server() {
    return admin.connect().withTimeout(RESPONSE_TIMEOUT);
  }
}
