package io.sandrift.volume.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Describes a file error in words, because Java's own messages are often only the path. */
public final class FileFailure {

  private FileFailure() {}

  /** A sentence without a full stop that names the file, if the failure does. */
  public static String describe(IOException failure) {
    if (!(failure instanceof FileSystemException of) || of.getFile() == null) {
      return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }
    Path file = Path.of(of.getFile());
    if (failure instanceof NoSuchFileException) {
      Path directory = file.toAbsolutePath().getParent();
      return directory == null || Files.isDirectory(directory)
          ? "there is no file " + file
          : "there is no directory " + directory;
    }
    if (failure instanceof AccessDeniedException) {
      return "user '" + System.getProperty("user.name") + "' may not use " + file;
    }
    return of.getReason() == null ? "can't use " + file : file + ": " + of.getReason();
  }
}
