package io.sandrift.deploy.help;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lets a value begin with a dash if it is attached to its option, as in {@code --suffix=-old}.
 * Picocli takes that value for the option {@code -o}. Its switch against this applies to a whole
 * command, and would also make {@code --suffix --yes} a value, so it is set for each command line.
 */
final class DashedValues {

  private DashedValues() {}

  /**
   * @param words the rest of the command line, last word first
   */
  static void allowIfUnambiguous(CommandSpec command, List<String> words) {
    boolean isNeeded = false;
    boolean isAmbiguous = false;
    for (int i = 0; i < words.size(); i++) {
      String[] parts = words.get(i).split("=", 2);
      OptionSpec option = command.optionsMap().get(parts[0]);
      if (option == null || option.arity().max() == 0) {
        continue;
      }
      if (parts.length == 2) {
        isNeeded |= parts[1].startsWith("-");
      }
      boolean takesNextWord = parts.length == 1 || option.arity().max() > 1;
      isAmbiguous |=
          takesNextWord
              && words.subList(Math.max(0, i - option.arity().max()), i).stream()
                  .anyMatch(next -> next.matches("-\\D.*"));
    }
    command.parser().allowOptionsAsOptionParameters(isNeeded && !isAmbiguous);
  }
}
