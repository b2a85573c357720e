package io.sandrift.volume.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/**
 * Reads files whose first line is a secret, and which only their owner may read. No message
 * contains any part of the secret.
 */
public final class SecretFile {

  private SecretFile() {}

  /**
   * Reads a token or password. White space at its ends is stripped, because no token or password
   * has any.
   *
   * @throws IOException if others can read the file, or it has no such line; says what to do
   */
  public static String token(Path file) throws IOException {
    return line(file).strip();
  }

  /**
   * Returns the first line unchanged, including white space.
   *
   * @throws IOException as {@link #token}
   */
  public static String line(Path file) throws IOException {
    requirePrivate(file);
    String line = TextFile.firstLine(TextFile.read(file));
    if (line.isBlank()) {
      throw new IOException(file + " has no secret in its first line");
    }
    // Secrets that are in use may have other control characters, and must keep working.
    if (line.indexOf('\0') >= 0) {
      throw controlCharacter(file);
    }
    return line;
  }

  /**
   * Reads a secret that is being set. It may have no control character, and its first and last
   * characters must be visible. Otherwise, characters left by an editor or a paste would become
   * part of the secret, and a user who types it elsewhere would be refused.
   *
   * @throws IOException as {@link #token}
   */
  public static String newSecret(Path file) throws IOException {
    String line = line(file);
    if (isUnseen(line.codePointAt(0)) || isUnseen(line.codePointBefore(line.length()))) {
      throw new IOException(
          "the secret in "
              + file
              + " begins or ends with white space, which would be part of it; remove it there");
    }
    if (line.chars().anyMatch(Character::isISOControl)) {
      throw controlCharacter(file);
    }
    return line;
  }

  private static IOException controlCharacter(Path file) {
    return new IOException(
        "the secret in " + file + " has a control character; save it as plain text in UTF-8");
  }

  /** Whether the character is invisible on a screen. */
  private static boolean isUnseen(int character) {
    return Character.isWhitespace(character)
        || Character.isSpaceChar(character)
        || Character.isISOControl(character)
        || Character.getType(character) == Character.FORMAT;
  }

  /**
   * @throws IOException if the file isn't there, or others can read it
   */
  public static void requirePrivate(Path file) throws IOException {
    if (TextFile.isStandard(file)) {
      return;
    }
    Set<PosixFilePermission> permissions;
    try {
      permissions = Files.getPosixFilePermissions(file);
    } catch (IOException e) {
      throw new IOException(FileFailure.describe(e), e);
    }
    if (permissions.contains(PosixFilePermission.OTHERS_READ)
        || (permissions.contains(PosixFilePermission.GROUP_READ) && !isMountedByKubernetes(file))) {
      throw new IOException(
          "others can read the secret in " + file + "; 'chmod 600 " + file + "' prevents it");
    }
  }

  /**
   * Kubernetes lets a pod's fsGroup read the pod's secrets, whatever mode was asked for. It shows
   * each as a link into the directory {@code ..data}.
   */
  private static boolean isMountedByKubernetes(Path file) throws IOException {
    return Files.isSymbolicLink(file) && Files.readSymbolicLink(file).startsWith("..data");
  }
}
