package io.sandrift.deploy.help;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.SpellingSuggestion;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Says what is wrong with a command line, and what was probably meant. It points to the help
 * instead of printing it, because the whole help would hide the error.
 */
public final class WrongCommandLine implements CommandLine.IParameterExceptionHandler {

  private static final List<List<String>> SYNONYMS =
      List.of(
          List.of("create", "add", "new", "make", "take", "clone"),
          List.of("delete", "remove", "rm", "del", "destroy"),
          List.of("show", "status", "list", "ls", "info", "get", "health"),
          List.of("resize", "grow", "extend", "expand"),
          List.of("restore", "rollback", "revert", "undelete"),
          List.of("attach", "mount"),
          List.of("detach", "unmount", "umount"),
          List.of("replicas", "copies"),
          List.of("--replicas", "--copies"));

  private static final List<String> AT_A_HOST = List.of("attach", "detach");

  @Override
  public int handleParseException(ParameterException failure, String[] arguments) {
    CommandLine line = failure.getCommandLine();
    // Picocli reads on after an unknown word, as in 'create volume x'. The first mistake counts.
    for (CommandLine above = line.getParent(); above != null; above = above.getParent()) {
      line = above.getUnmatchedArguments().isEmpty() ? line : above;
    }
    CommandSpec command = line.getCommandSpec();
    List<String> stray =
        failure instanceof UnmatchedArgumentException unmatched
                && line.equals(failure.getCommandLine())
            ? unmatched.getUnmatched()
            : line.getUnmatchedArguments();
    String problem = reworded(String.valueOf(failure.getMessage()), line);
    Optional<String> meant = Optional.empty();
    if (!stray.isEmpty()) {
      String word = stray.get(0);
      if (word.startsWith("-")) {
        String option = word.split("=", 2)[0];
        problem = "Unknown option: '" + option + "'";
        var known = new TreeSet<>(command.optionsMap().keySet());
        meant =
            synonyms(option)
                .filter(known::contains)
                .findFirst()
                .or(() -> SpellingSuggestion.to(option, known));
      } else if (!command.subcommands().isEmpty() && command.positionalParameters().isEmpty()) {
        problem = "there is no command '" + command.qualifiedName() + " " + word + "'";
        meant = commandFor(line, word, List.of(arguments));
      } else {
        Optional<String> refusal = refusalOfValue(command, word);
        problem = refusal.orElse("'" + word + "' is one word too many");
        boolean hasUnit = stray.size() > 1 && stray.get(1).matches("(?i)[kmgt]i?b?");
        meant =
            optionFor(command, hasUnit ? word + stray.get(1) : word)
                // A refused name is rarely the value of a missing option.
                .filter(
                    option ->
                        refusal.isEmpty() || option.equals("--" + word) || word.matches("\\d.*"));
      }
    }
    PrintWriter err = line.getErr();
    CommandFailure.report(
        line, problem + meant.map(words -> "\nDid you mean " + words + "?").orElse(""));
    err.println("'" + command.qualifiedName() + " --help' shows what there is.");
    err.flush();
    return ExitCode.USAGE;
  }

  /**
   * Says why a parameter that could take one more word has refused this one. Picocli drops that
   * reason if the word is optional, as in a list of names.
   */
  private static Optional<String> refusalOfValue(CommandSpec command, String word) {
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      boolean isEndless = parameter.isMultiValue() && parameter.arity().max() <= 1;
      if (parameter.converters().length > 0
          && (isEndless || parameter.originalStringValues().size() < parameter.arity().max())) {
        try {
          parameter.converters()[0].convert(word);
        } catch (Exception e) {
          return Optional.of(
              "Invalid value for %s: %s".formatted(parameter.paramLabel(), e.getMessage()));
        }
      }
    }
    return Optional.empty();
  }

  /** Picocli's message, without its own terms. */
  private static String reworded(String message, CommandLine line) {
    if (message.equals("Missing required subcommand")) {
      return line.getSubcommands().values().stream()
          .distinct()
          .map(CommandLine::getCommandName)
          .collect(Collectors.joining(", ", "say what to do: ", ""));
    }
    return message
        .replaceAll("positional parameter at index \\S+ \\((.*?)\\)", "$1")
        .replaceAll(
            "^Expected parameter for option '(--[a-z-]+)' but found '(-[^-]..*)'$",
            "$0; if that is its value, write $1=$2")
        .replaceAll("is not (an int|a long)$", "is not a whole number, or is too large")
        .replaceAll("is not a double$", "is not a number");
  }

  /**
   * Tries swapped words, a synonym, commands further down, an option, a typing error, and then a
   * host's commands.
   */
  private static Optional<String> commandFor(CommandLine line, String word, List<String> typed) {
    Optional<CommandLine> swapped =
        typed.stream()
            .dropWhile(each -> !each.equals(word))
            .skip(1)
            .findFirst()
            .flatMap(next -> nearest(line, next))
            .flatMap(group -> synonym(group, word));
    return quoted(
            swapped
                .or(() -> synonym(line, word).filter(found -> line.getParent() != null))
                .stream())
        .or(() -> quoted(below(line).filter(each -> each.getCommandSpec().names().contains(word))))
        .or(() -> Optional.of("--" + word).filter(line.getCommandSpec().optionsMap()::containsKey))
        .or(() -> quoted(nearest(line, word).stream()))
        .or(
            () ->
                quoted(
                    Stream.concat(Stream.of(line), below(line))
                        .flatMap(each -> synonym(each, word).stream())))
        .or(() -> optionFor(line.getCommandSpec(), word))
        .or(
            () ->
                synonyms(word)
                    .filter(AT_A_HOST::contains)
                    .findFirst()
                    .map(verb -> "'sandrift host " + verb + "'"))
        .or(
            () ->
                synonyms(word)
                    .filter(verb -> verb.equals("restore") && line.getCommandName().equals("trash"))
                    .findFirst()
                    .map(verb -> "'sandrift volume restore'"));
  }

  private static Stream<String> synonyms(String word) {
    return Stream.concat(
        Stream.of(word),
        SYNONYMS.stream().filter(words -> words.contains(word)).flatMap(List::stream));
  }

  private static Optional<CommandLine> synonym(CommandLine group, String word) {
    return synonyms(word)
        .flatMap(name -> Stream.ofNullable(group.getSubcommands().get(name)))
        .findFirst();
  }

  private static Optional<CommandLine> nearest(CommandLine group, String word) {
    var commands = group.getSubcommands();
    return commands.keySet().stream()
        .filter(name -> name.startsWith(word))
        .findFirst()
        .or(() -> SpellingSuggestion.to(word, commands.keySet()))
        .map(commands::get);
  }

  private static Stream<CommandLine> below(CommandLine line) {
    return line.getSubcommands().values().stream()
        .distinct()
        .flatMap(each -> Stream.concat(Stream.of(each), below(each)));
  }

  private static Optional<String> quoted(Stream<CommandLine> commands) {
    return commands
        .limit(3)
        .map(each -> "'" + each.getCommandSpec().qualifiedName() + "'")
        .reduce((left, right) -> left + " or " + right);
  }

  /** Suggests an option whose dashes were forgotten, or whose name is missing before this value. */
  private static Optional<String> optionFor(CommandSpec command, String word) {
    if (command.optionsMap().containsKey("--" + word.split("=", 2)[0])) {
      return Optional.of("--" + word);
    }
    return command.options().stream()
        .filter(option -> option.originalStringValues().isEmpty())
        .filter(
            option ->
                option.required()
                    || (option.longestName().equals("--size") && word.matches("\\d.*")))
        .map(option -> option.longestName() + " " + word)
        .findFirst();
  }
}
