package io.sandrift.deploy.demo;

import java.util.List;
import java.util.stream.Collectors;

/** Formats a command so that it can be pasted into a POSIX shell. */
final class ShellCommand {

  private ShellCommand() {}

  static String of(List<String> words) {
    return words.stream().map(ShellCommand::quoted).collect(Collectors.joining(" "));
  }

  private static String quoted(String word) {
    return word.matches("[\\w./:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
