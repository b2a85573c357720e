package io.sandrift.volume.backup.target;

import io.sandrift.volume.files.DurableFiles;
import io.sandrift.volume.files.FileFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * An {@link ObjectStore} that keeps objects as files below a directory, such as an NFS mount. The
 * directory must exist.
 */
final class DirectoryStore implements ObjectStore {

  /** A part of a listing ends after the directory with which it reaches so many names. */
  private static final int NAMES_AT_ONCE = 50_000;

  private final Path root;
  private final int namesAtOnce;

  DirectoryStore(Path root) {
    this(root, NAMES_AT_ONCE);
  }

  DirectoryStore(Path root, int namesAtOnce) {
    this.root = root;
    this.namesAtOnce = namesAtOnce;
  }

  @Override
  public Optional<byte[]> get(String name) {
    try (InputStream in = Files.newInputStream(root.resolve(name))) {
      return Optional.of(in.readNBytes(MAX_BYTES));
    } catch (NoSuchFileException e) {
      requireRoot();
      return Optional.empty();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Override
  public boolean exists(String name) {
    return Files.isRegularFile(root.resolve(name));
  }

  @Override
  public void put(String name, byte[] content) {
    Path file = root.resolve(name);
    Path partial = file.resolveSibling(file.getFileName() + ".partial-" + UUID.randomUUID());
    try {
      makeDirectory(parent(file));
      try {
        Files.createFile(partial, permissions("rw-------"));
        DurableFiles.replace(file, partial, content);
      } catch (IOException e) {
        Files.deleteIfExists(partial);
        throw e;
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static FileAttribute<?> permissions(String mode) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
  }

  private void makeDirectory(Path directory) throws IOException {
    if (directory.equals(root)) {
      requireRoot();
    } else if (!Files.isDirectory(directory)) {
      makeDirectory(parent(directory));
      Files.createDirectories(directory, permissions("rwx------"));
      DurableFiles.syncName(directory);
    }
  }

  /** The deletion is durable, so that a power cut brings back no root whose pieces are gone. */
  @Override
  public void delete(String name) {
    Path file = root.resolve(name);
    try {
      if (Files.deleteIfExists(file)) {
        DurableFiles.syncName(file);
      } else {
        requireRoot();
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /**
   * Each part has the files of some directories, so that memory doesn't grow with the target. Parts
   * are large, because each reads the top directory again, which has an entry for each volume.
   */
  @Override
  public Listing list(String prefix, String from) {
    requireRoot();
    String top = prefix.substring(0, prefix.lastIndexOf('/') + 1);
    try {
      List<String> entries = entries(top).stream().filter(name -> name.startsWith(prefix)).toList();
      List<String> names = new ArrayList<>(from.isEmpty() ? files(entries) : List.of());
      for (String entry : entries) {
        if (entry.endsWith("/") && entry.compareTo(from) >= 0) {
          if (names.size() >= namesAtOnce) {
            return new Listing(names, entry);
          }
          names.addAll(files(entries(entry)));
        }
      }
      return new Listing(names, "");
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static List<String> files(List<String> entries) {
    return entries.stream().filter(name -> !name.endsWith("/")).toList();
  }

  /** The sorted names in a directory. Those of directories end in a slash. */
  private List<String> entries(String directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(directory))) {
      for (Path file : files) {
        names.add(directory + file.getFileName() + (isDirectory(file) ? "/" : ""));
      }
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (java.nio.file.DirectoryIteratorException e) {
      throw new IOException(e.getMessage(), e);
    }
    names.sort(null);
    return names;
  }

  /** Unlike {@link Files#isDirectory}, this reports errors, which must not shorten a list. */
  private static boolean isDirectory(Path file) throws IOException {
    try {
      return Files.readAttributes(file, java.nio.file.attribute.BasicFileAttributes.class)
          .isDirectory();
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  private void requireRoot() {
    if (!Files.isDirectory(root)) {
      throw TargetException.refused(
          TargetException.NO_DIRECTORY + root + "; create or mount it at every server");
    }
  }

  private static Path parent(Path file) {
    return Objects.requireNonNull(file.getParent());
  }

  /** A share knows its users by number, and a new installation may have got another. */
  private String otherOwner() {
    try {
      Path written = root.resolve("sandrift.json");
      Object owner = Files.getAttribute(Files.exists(written) ? written : root, "unix:uid");
      Object self = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
      return owner.equals(self)
          ? ""
          : ". The files belong to uid %s, and this server has uid %s: give all servers one uid, and run 'chown -R sandrift: %s'"
              .formatted(owner, self, root);
    } catch (IOException | UnsupportedOperationException unknown) {
      return "";
    }
  }

  private TargetException failure(IOException e) {
    String text = String.valueOf(e.getMessage());
    if (text.contains("No space left") || text.contains("quota exceeded")) {
      return TargetException.refused(root + " is full; delete backups, or give it more space");
    }
    if (e instanceof AccessDeniedException
        || text.contains("Permission denied")
        || text.contains("Read-only file system")) {
      return TargetException.refused(
          FileFailure.describe(e)
              + "; the server's user needs access, and under systemd its unit needs ReadWritePaths="
              + root
              + otherOwner());
    }
    return TargetException.transientFailure(FileFailure.describe(e));
  }
}
