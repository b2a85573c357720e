package io.sandrift.deploy.help;

import java.util.Map;
import java.util.Stack;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Accepts the old name of a renamed option, which it finds in the option's description as "Formerly
 * --name". An ordinary alias would appear in the synopsis and in shell completion.
 */
final class FormerNames implements IParameterPreprocessor {

  private static final Pattern FORMERLY = Pattern.compile("Formerly (--[a-z-]+)");

  @Override
  @SuppressWarnings("JdkObsolete") // picocli's interface has the Stack
  public boolean preprocess(
      Stack<String> words, CommandSpec command, ArgSpec none, Map<String, Object> info) {
    for (OptionSpec option : command.options()) {
      Matcher former = FORMERLY.matcher(String.join(" ", option.description()));
      if (former.find()) {
        String name = "^" + former.group(1) + "(?==|$)";
        words.replaceAll(word -> word.replaceFirst(name, option.longestName()));
      }
    }
    return false;
  }
}
