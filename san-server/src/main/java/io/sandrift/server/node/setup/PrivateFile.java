package io.sandrift.server.node.setup;

import io.sandrift.volume.files.DurableFiles;
import io.sandrift.volume.files.SecretFile;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Reads and creates the files and directories that hold secrets, and makes sure that only their
 * owner can read them.
 */
public final class PrivateFile {

  private PrivateFile() {}

  /**
   * The password or token in the file's first line.
   *
   * @param setting the key of the setting that names it, for the message
   * @throws SetupException if it can't be read, or others can read it
   */
  public static String firstLine(String setting, Path path) throws SetupException {
    try {
      return SecretFile.token(path);
    } catch (IOException e) {
      throw refused(setting, e);
    }
  }

  /**
   * As {@link #firstLine}, but keeps a leading byte-order mark. Where only our own processes
   * compare the password, the mark has been part of it since the first start.
   */
  static String exactFirstLine(String setting, Path path) throws SetupException {
    requirePrivate(setting, path);
    try {
      return TextFile.firstLine(TextFile.exact(path)).strip();
    } catch (IOException e) {
      throw refused(setting, e);
    }
  }

  /**
   * Makes a file with one line. A crash leaves none or all of it.
   *
   * @throws IOException if it can't be written
   */
  static void create(Path path, String line) throws IOException {
    DurableFiles.replacePrivate(path, (line + "\n").getBytes(StandardCharsets.UTF_8), null);
  }

  /**
   * Makes a directory, and closes it to others, also one that was there and open.
   *
   * @throws IOException if it can't be made, or is another user's
   */
  static void createDirectory(Path path) throws IOException {
    Files.createDirectories(path);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
  }

  /**
   * @throws SetupException if the file isn't there, or others can read it
   */
  static void requirePrivate(String setting, Path path) throws SetupException {
    try {
      SecretFile.requirePrivate(path);
    } catch (IOException e) {
      throw refused(setting, e);
    }
  }

  private static SetupException refused(String setting, IOException cause) {
    return new SetupException(setting + ": " + cause.getMessage(), cause);
  }
}
