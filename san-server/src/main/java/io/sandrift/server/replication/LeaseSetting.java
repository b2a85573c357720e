package io.sandrift.server.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Resolves the setting {@code replication.lease}, which says whether this server may use leases
 * that rely on its clock. A virtual machine's clock can stop with it, so {@code auto} means "on"
 * only where the processor reports no hypervisor.
 */
public final class LeaseSetting {
  private LeaseSetting() {}

  /**
   * @param value auto, on or off
   */
  public static boolean isOn(String value) {
    return isOn(value, Path.of("/proc/cpuinfo"));
  }

  static boolean isOn(String value, Path cpuInfo) {
    if (!value.equals("auto")) {
      return value.equals("on");
    }
    try (Stream<String> lines = Files.lines(cpuInfo, StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> line.startsWith("flags"))
          .findFirst()
          .map(flags -> !flags.contains(" hypervisor"))
          .orElse(false);
    } catch (IOException | UncheckedIOException e) {
      return false;
    }
  }
}
