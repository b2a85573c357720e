package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Identifies a boot of the machine, and so tells a killed process from a power cut. */
public final class BootId {

  private static final Logger LOG = LoggerFactory.getLogger(BootId.class);
  private static final String VARIABLE = "SANDRIFT_BOOT_ID";

  private static final Path OF_LINUX = Path.of("/proc/sys/kernel/random/boot_id");

  private BootId() {}

  /** That of this boot; empty if it is unknown. */
  public static String current() {
    return find(System.getenv(), OF_LINUX);
  }

  /** The environment's, or else the file's; empty if neither has one. */
  static String find(Map<String, String> environment, Path file) {
    String given = environment.getOrDefault(VARIABLE, "").strip();
    if (!given.isEmpty()) {
      return given;
    }
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      LOG.info(
          "{} can't be read, so a kill of this server will count as a power cut; to tell them apart, set {} to a value that changes with every boot",
          file,
          VARIABLE);
      return "";
    }
  }
}
