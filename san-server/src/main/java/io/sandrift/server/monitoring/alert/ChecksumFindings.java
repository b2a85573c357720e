package io.sandrift.server.monitoring.alert;

import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Produces the finding for the alert {@code ChecksumErrors}, which names the disks that have
 * returned corrupt blocks within the last hour. Does no I/O; for one thread.
 */
public final class ChecksumFindings {
  private static final Duration OPEN_FOR = Duration.ofHours(1);

  private final Map<String, Long> lastFoundNanos = new TreeMap<>();
  private Map<String, Long> before = Map.of();

  /** Takes how many corrupt blocks each disk has had so far. */
  public Optional<Finding> next(Map<String, Long> found, long nowNanos) {
    found.keySet().stream()
        .filter(disk -> found.getOrDefault(disk, 0L) > before.getOrDefault(disk, 0L))
        .forEach(disk -> lastFoundNanos.put(disk, nowNanos));
    before = found;
    lastFoundNanos.values().removeIf(at -> nowNanos - at >= OPEN_FOR.toNanos());
    return lastFoundNanos.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                AlertType.CHECKSUM_ERRORS,
                "corrupt blocks were found on %s, and no host got them; check the drive (smartctl, dmesg), and run 'sandrift store scrub'"
                    .formatted(Words.listed(lastFoundNanos.keySet()))));
  }
}
