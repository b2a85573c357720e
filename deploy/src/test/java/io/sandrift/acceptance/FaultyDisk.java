package io.sandrift.acceptance;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The disk under one server's data directory. Its faults reach the process through a preloaded
 * library, {@code src/test/c/faulty-disk.c}, so they need neither root nor a hook in the server.
 */
public final class FaultyDisk {

  private static final int PAGE = 4096;

  private record Replaced(long offset, ByteBuffer bytes) {}

  private final Path library;
  private final Path data;
  private final Path control;

  public FaultyDisk(Path library, Path data) throws IOException {
    this.library = library;
    this.data = Files.createDirectories(data).toRealPath();
    this.control = Files.createDirectories(Path.of(data + "-disk"));
  }

  /** Builds the library in a directory. */
  public static Path compile(Path directory) throws Exception {
    return Tool.compileLibrary("faulty-disk", directory);
  }

  /** Returns the environment variables that make a process use this disk. */
  public Map<String, String> environment() {
    return Map.of(
        "LD_PRELOAD",
        library.toString(),
        "FAULTY_DISK",
        data.toString(),
        "FAULTY_DISK_CONTROL",
        control.toString());
  }

  public void fill() throws IOException {
    Files.createFile(control.resolve("full"));
  }

  public void fail() throws IOException {
    Files.createFile(control.resolve("failed"));
  }

  public void hang() throws IOException {
    Files.createFile(control.resolve("hung"));
  }

  public void slowDown() throws IOException {
    Files.createFile(control.resolve("slow"));
  }

  public void delaySyncs() throws IOException {
    Files.createFile(control.resolve("lagging"));
  }

  public void repair() throws IOException {
    Files.deleteIfExists(control.resolve("lagging"));
    Files.deleteIfExists(control.resolve("hung"));
    Files.deleteIfExists(control.resolve("slow"));
    Files.deleteIfExists(control.resolve("full"));
    Files.deleteIfExists(control.resolve("failed"));
  }

  /**
   * Deletes the data directory, and returns the value that {@code store.replaces} needs from now
   * on.
   */
  public String empty() throws IOException {
    String dataId =
        new ObjectMapper()
            .readTree(data.resolve("server.json").toFile())
            .required("dataId")
            .asText();
    delete(data);
    return dataId;
  }

  public static void delete(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  /** From now on {@link #losePower} can undo a write until its file is synced. */
  public void cacheWrites() throws IOException {
    Files.createDirectory(control.resolve("undo"));
  }

  /**
   * Reverts pages that weren't synced, and wipes the mapped marks. The server must be dead.
   *
   * @param share of those pages, 0 to 1
   * @return how many pages were reverted
   */
  public int losePower(double share, Random random) throws IOException {
    int pages = revertUnsynced(share, random);
    ResyncBitmapFile.wipe(data);
    return pages;
  }

  int revertUnsynced(double share, Random random) throws IOException {
    int pages = 0;
    try (Stream<Path> paths = Files.walk(data)) {
      for (Path file : paths.filter(Files::isRegularFile).sorted().toList()) {
        Path log = control.resolve("undo/" + Files.getAttribute(file, "unix:ino"));
        if (Files.exists(log)) {
          pages += undo(file, newestFirst(log), share, random);
        }
      }
    }
    delete(control.resolve("undo"));
    return pages;
  }

  private static Deque<Replaced> newestFirst(Path file) throws IOException {
    ByteBuffer log = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
    Deque<Replaced> parts = new ArrayDeque<>();
    while (log.remaining() >= 2 * Long.BYTES) {
      long offset = log.getLong();
      long end = offset + log.getLong();
      if (end - offset > log.remaining()) {
        break; // The kill came before the write itself.
      }
      while (offset < end) {
        byte[] bytes = new byte[(int) Math.min(end - offset, PAGE - offset % PAGE)];
        log.get(bytes);
        parts.push(new Replaced(offset, ByteBuffer.wrap(bytes)));
        offset += bytes.length;
      }
    }
    return parts;
  }

  private static int undo(Path file, Deque<Replaced> parts, double share, Random random)
      throws IOException {
    Map<Long, Boolean> isLost = new HashMap<>();
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (Replaced part : parts) {
        if (isLost.computeIfAbsent(part.offset() / PAGE, page -> random.nextDouble() < share)) {
          channel.write(part.bytes(), part.offset());
        }
      }
    }
    return Collections.frequency(isLost.values(), true);
  }
}
