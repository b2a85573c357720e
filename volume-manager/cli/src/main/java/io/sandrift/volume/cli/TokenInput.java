package io.sandrift.volume.cli;

import io.sandrift.volume.files.TextFile;
import io.sandrift.volume.text.TokenText;
import io.sandrift.volume.text.Words;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Reads the token with which a machine joins, a host attaches, or a site pairs. Commands ask for
 * it, because an argument ends up in the shell's history, and in the process list and log of {@code
 * sudo}.
 */
public final class TokenInput {

  private static final int MAX_LINES = 200;

  private TokenInput() {}

  /** Whether the arguments leave the token to the terminal or to standard input. */
  public static boolean isOmitted(List<String> words) {
    return words.isEmpty() || words.equals(List.of("-"));
  }

  /**
   * Returns the token in the arguments, or else asks at the terminal, or else reads standard input.
   *
   * @param words a token that a terminal has wrapped arrives as several
   * @param maker the command that prints such tokens
   */
  public static String read(List<String> words, String maker) {
    if (!isOmitted(words)) {
      return String.join("", words);
    }
    String text =
        Terminal.console()
            .map(console -> ask(prompt -> hiddenLine(console, prompt), maker))
            .orElseGet(TokenInput::standardInput);
    if (text.isBlank()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "no token was given; paste the one from '%s' when asked, or send it to standard input"
              .formatted(maker));
    }
    return text;
  }

  /**
   * Reads lines until the token is complete, so that no part of a wrapped one reaches the shell.
   */
  static String ask(UnaryOperator<String> terminal, String maker) {
    String line = terminal.apply("Paste the token from '" + maker + "' (it isn't shown): ");
    StringBuilder text = new StringBuilder(line);
    for (int lines = 1; lines < MAX_LINES && !line.isBlank() && isCutShort(text); lines++) {
      line = terminal.apply("Paste the rest of it, or press Enter: ");
      text.append(line);
    }
    return text.toString();
  }

  /** Each kind of token is a prefix such as {@code sdh1_}, and then a {@link TokenText}. */
  private static boolean isCutShort(CharSequence pasted) {
    String[] parts = Words.withoutBlanks(pasted.toString()).split("(?<=\\d)[-_]", 2);
    if (parts.length < 2) {
      return false;
    }
    try {
      TokenText.decode(parts[1], 1);
      return false;
    } catch (IllegalArgumentException e) {
      return true;
    }
  }

  private static String hiddenLine(Console console, String prompt) {
    char[] line = console.readPassword("%s", prompt);
    return line == null ? "" : new String(line);
  }

  private static String standardInput() {
    try {
      return TextFile.read(Path.of("-"));
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "can't read the token: " + e.getMessage(), e);
    }
  }
}
