package io.sandrift.deploy.devices;

import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Edits a line-based system file such as {@code /etc/fstab}. Each change is atomic, and keeps all
 * other lines.
 */
public record SystemTable(Path file) {
  /** The lines, without comments. */
  public List<String> entries() throws IOException {
    return lines().stream().map(SystemTable::decoded).filter(line -> !line.isEmpty()).toList();
  }

  /** Does nothing if the line is there. */
  public void add(String line) throws IOException {
    if (!entries().contains(line)) {
      List<String> lines = lines();
      lines.add(new String(line.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
      write(lines);
    }
  }

  public void removeIf(Predicate<String> test) throws IOException {
    List<String> lines = lines();
    if (lines.removeIf(line -> !decoded(line).isEmpty() && test.test(decoded(line)))) {
      write(lines);
    }
  }

  private static String decoded(String line) {
    return line.strip().startsWith("#")
        ? ""
        : new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).strip();
  }

  /** Latin-1 keeps every byte as it is. */
  private List<String> lines() throws IOException {
    return new ArrayList<>(
        Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of());
  }

  private void write(List<String> lines) throws IOException {
    Path target = Files.exists(file) ? file.toRealPath() : file;
    Path temporary = Path.of(target + ".sandrift-new");
    if (Files.exists(target)) {
      Files.copy(
          target,
          temporary,
          StandardCopyOption.COPY_ATTRIBUTES,
          StandardCopyOption.REPLACE_EXISTING);
    }
    String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    DurableFiles.replace(target, temporary, text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
