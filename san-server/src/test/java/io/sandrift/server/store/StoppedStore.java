package io.sandrift.server.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A test fixture for the directory that a store leaves when its process is killed. Tests use it to
 * check how the store then starts.
 */
final class StoppedStore {

  private StoppedStore() {}

  /** Copies the directory of a store that is open, as its process would leave it if it died now. */
  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Path target = to.resolve(from.relativize(path));
        if (Files.isDirectory(path)) {
          Files.createDirectories(target);
        } else if (!path.toString().endsWith(".so")) {
          Files.copy(path, target);
        }
      }
    }
  }

  static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> paths = Files.walk(directory)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  /** Flips one bit. */
  static void flip(Path file, long position) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      java.nio.ByteBuffer one = java.nio.ByteBuffer.allocate(1);
      channel.read(one, position);
      one.put(0, (byte) (one.get(0) ^ 4)).rewind();
      channel.write(one, position);
    }
  }

  /** The largest file of a kind. */
  static Path largest(Path directory, String ending) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.toString().endsWith(ending) && file.toFile().length() > 0)
          .reduce((one, other) -> one.toFile().length() > other.toFile().length() ? one : other)
          .orElseThrow();
    }
  }

  /** All data in the directory, to be compared: not what is only said about it, as logs do. */
  static Map<String, Integer> content(Path directory) throws IOException {
    Map<String, Integer> content = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        String name = directory.relativize(path).toString();
        if (!name.startsWith("index/LOG") && !name.equals("lock") && !name.endsWith(".so")) {
          content.put(name, java.util.Arrays.hashCode(Files.readAllBytes(path)));
        }
      }
    }
    return content;
  }
}
