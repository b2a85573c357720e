package io.sandrift.volume.cli;

import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.util.List;

/** Prints the warnings in an admin API response. They don't change the exit code. */
public final class Warnings {
  private Warnings() {}

  /** Prints them after a table; other formats have them in the field {@code warnings}. */
  public static void print(List<String> warnings, OutputFormat format, PrintWriter out) {
    if (format == OutputFormat.table) {
      warnings.forEach(warning -> out.println("Warning: " + ControlCharacters.escapeLine(warning)));
      out.flush();
    }
  }
}
