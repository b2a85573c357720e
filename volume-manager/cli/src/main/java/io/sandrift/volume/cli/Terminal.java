package io.sandrift.volume.cli;

import java.io.Console;
import java.lang.reflect.InvocationTargetException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Detects whether the program runs at an interactive terminal, and asks the user yes-or-no
 * questions there.
 */
public final class Terminal {

  private Terminal() {}

  /** The console, if standard input and output are a terminal. */
  @SuppressWarnings("SystemConsoleNull") // null on JDK 17 to 21; later JDKs have isTerminal
  public static Optional<Console> console() {
    Console console = System.console();
    if (console == null) {
      return Optional.empty();
    }
    try {
      // From JDK 22 on, a console can exist without a terminal, and this method detects
      // that.
      boolean terminal = (boolean) Console.class.getMethod("isTerminal").invoke(console);
      return terminal ? Optional.of(console) : Optional.empty();
    } catch (NoSuchMethodException e) {
      return Optional.of(console);
    } catch (IllegalAccessException | InvocationTargetException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns a predicate that asks the user a question; empty without a terminal. Anything but yes
   * is no.
   */
  public static Optional<Predicate<String>> user() {
    return console().map(console -> question -> agrees(console, question));
  }

  private static boolean agrees(Console console, String question) {
    String answer = console.readLine("%s [y/N] ", question);
    return answer != null && answer.strip().matches("(?i)y(es)?");
  }
}
