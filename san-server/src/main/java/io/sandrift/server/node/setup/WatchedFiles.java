package io.sandrift.server.node.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is read from files, and read again when one of them has changed. If the new contents
 * are unusable, the old value stays. Safe for all threads.
 */
final class WatchedFiles<T> {

  private static final Logger LOG = LoggerFactory.getLogger(WatchedFiles.class);

  interface Loader<T> {
    T load() throws IOException, GeneralSecurityException;
  }

  private final List<Path> files;
  private final Loader<T> loader;
  private List<String> stamps;
  private T value;

  WatchedFiles(List<Path> files, Loader<T> loader) throws IOException, GeneralSecurityException {
    this.files = files;
    this.loader = loader;
    this.stamps = files.stream().map(WatchedFiles::stamp).toList();
    this.value = loader.load();
  }

  synchronized T get() {
    List<String> now = files.stream().map(WatchedFiles::stamp).toList();
    if (!now.equals(stamps)) {
      stamps = now;
      try {
        value = loader.load();
        LOG.info("{} has changed, and is used for new connections", files.get(0));
      } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
        LOG.warn(
            "{} has changed, but the old contents stay in use: {}", files.get(0), e.getMessage());
      }
    }
    return value;
  }

  private static String stamp(Path file) {
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return found.fileKey() + " " + found.lastModifiedTime() + " " + found.size();
    } catch (IOException e) {
      return "";
    }
  }
}
