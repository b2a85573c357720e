package io.sandrift.volume.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Wraps text at word boundaries for the terminal, without breaking a quoted command. */
public final class LineWrapper {

  /** A word with the spaces before it. A quoted command is one word, so that it can be copied. */
  private static final Pattern WORD = Pattern.compile(" *(\\(?'sandrift [^']*'\\S*|\\S+)");

  private static final String INDENT = "    ";

  private LineWrapper() {}

  /** The text in lines of at most {@code width} characters, unless a word is longer. */
  public static List<String> wrap(String text, int width) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (Matcher word = WORD.matcher(text); word.find(); ) {
      if (!line.isEmpty() && line.length() + word.group().length() > width) {
        lines.add(line.toString());
        line = new StringBuilder(INDENT).append(word.group(1));
      } else {
        line.append(word.group());
      }
    }
    lines.add(line.toString());
    return lines;
  }
}
