package io.sandrift.deploy.demo;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The demo's working directory, with a data directory and a log for each server. A lock file admits
 * one demo at a time.
 */
final class DemoDirectory implements AutoCloseable {

  /** Longer than the servers of a killed demo take to stop. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final Path path;
  private final FileChannel lock;

  private DemoDirectory(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /** Locks the directory, and waits until no earlier process uses these servers' data. */
  static DemoDirectory open(Path directory, int servers) throws IOException, InterruptedException {
    Path path = directory.toAbsolutePath().normalize();
    Files.createDirectories(dataOf(path, 1));
    Path file = path.resolve("demo.lock");
    FileChannel lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (lock.tryLock() == null) {
        throw inUse(file);
      }
      lock.truncate(0)
          .write(StandardCharsets.US_ASCII.encode(Long.toString(ProcessHandle.current().pid())));
      for (int number = 1; number <= servers; number++) {
        Path its = dataOf(path, number).resolve("lock");
        if (!Polling.within(STOP_TIMEOUT, () -> isFree(its))) {
          throw inUse(its);
        }
      }
      return new DemoDirectory(path, lock);
    } catch (IOException | InterruptedException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** The id of server {@code number}, from 1. */
  static String idOf(int number) {
    return "server-" + number;
  }

  static Path dataOf(Path directory, int number) {
    return directory.resolve(idOf(number));
  }

  static Path disksOf(Path directory, int number) {
    return directory.resolve(idOf(number) + "-disks");
  }

  Path path() {
    return path;
  }

  /** Deletes the data directory of a server that isn't running. */
  void erase(int number) throws IOException {
    Path data = dataOf(path, number);
    if (Files.exists(data)) {
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  Path logOf(int number) {
    return path.resolve(idOf(number) + ".log");
  }

  /** A pattern for the shell. */
  Path logs() {
    return path.resolve("server-*.log");
  }

  /** ZooKeeper uses the first server's directory, so that a one-server demo finds its data. */
  Path withZooKeeper() {
    return dataOf(path, 1);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  private static boolean isFree(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      return channel.tryLock() != null;
    } catch (NoSuchFileException e) {
      return true;
    }
  }

  private static CommandFailure inUse(Path file) throws IOException {
    return new CommandFailure(
        ExitCode.FAILURE,
        "data directory "
            + file.getParent()
            + " is in use by another server, process "
            + Files.readString(file).strip()
            + "; stop that one, or choose another --data-dir");
  }
}
