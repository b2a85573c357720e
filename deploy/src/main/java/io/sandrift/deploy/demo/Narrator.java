package io.sandrift.deploy.demo;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Prints the steps of a demo scenario to the terminal, and writes them to the file that the
 * dashboard shows. Safe for all threads.
 */
final class Narrator {

  private final Path file;
  private final Consumer<String> terminal;
  private final ObjectNode state = JsonNodeFactory.instance.objectNode();
  private final ArrayNode offers = state.putArray("offers");
  private final ArrayNode steps = state.putArray("steps");
  private int step;
  private volatile boolean isPlaying;

  Narrator(Path file, Consumer<String> terminal) throws IOException {
    this.file = file;
    this.terminal = terminal;
    publish();
  }

  /** Gives the dashboard a button for each scene. */
  synchronized void offer(List<Scene> scenes) throws IOException {
    for (Scene scene : scenes) {
      offers
          .addObject()
          .put("scene", scene.word)
          .put("button", scene.button)
          .put("about", scene.about);
    }
    publish();
  }

  /** Replaces the last scene and the buttons with these steps, and begins the first. */
  synchronized void begin(String... titles) throws IOException {
    offers.removeAll();
    steps.removeAll();
    for (String title : titles) {
      steps.addObject().put("title", title).putArray("lines");
    }
    state.put("outcome", "playing");
    isPlaying = true;
    step = 0;
    next();
  }

  synchronized void next() throws IOException {
    state.put("step", ++step);
    publish();
    terminal.accept("\n" + step + ". " + steps.get(step - 1).path("title").asText());
  }

  /** Adds a sentence to the current step. */
  synchronized void say(String format, Object... values) throws IOException {
    String sentence = String.format(Locale.ROOT, format, values);
    detail(sentence);
    // The dashboard has no columns, so a table's figures would run into each other.
    String line = sentence.replaceAll("(?<=\\w) {2,}", " · ").replaceAll("\\s+", " ");
    steps.get(step - 1).withArrayProperty("lines").add(line);
    publish();
  }

  /** Only for the terminal; indented while a scene plays. */
  void detail(String lines) {
    terminal.accept(isPlaying ? lines.indent(3).stripTrailing() : lines);
  }

  synchronized void end(boolean hasPassed) throws IOException {
    isPlaying = false;
    state.put("outcome", hasPassed ? "passed" : "failed");
    publish();
  }

  private void publish() throws IOException {
    DurableFiles.replace(file, state.toString().getBytes(StandardCharsets.UTF_8));
  }
}
