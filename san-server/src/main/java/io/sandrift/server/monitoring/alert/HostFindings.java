package io.sandrift.server.monitoring.alert;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Produces the finding for the alert {@code HostNeverFlushes}: hosts that keep writing without a
 * cache flush, and so would lose writes in a power cut.
 */
public final class HostFindings {

  /** File systems that flush at all do so within half a minute. */
  public static final Duration WITHOUT_FLUSH = Duration.ofMinutes(2);

  private static final int MAX_NAMED = 3;

  private HostFindings() {}

  /**
   * @param hosts by volume, those that have written for {@link #WITHOUT_FLUSH} without a flush
   */
  public static Optional<Finding> neverFlushing(Map<String, List<String>> hosts) {
    List<String> writers =
        hosts.entrySet().stream()
            .flatMap(
                volume -> volume.getValue().stream().map(host -> host + " to " + volume.getKey()))
            .toList();
    if (writers.isEmpty()) {
      return Optional.empty();
    }
    String named = writers.stream().limit(MAX_NAMED).collect(Collectors.joining(", "));
    String more =
        writers.size() > MAX_NAMED ? " and " + (writers.size() - MAX_NAMED) + " more" : "";
    List<String> volumes = List.copyOf(hosts.keySet());
    return Optional.of(
        new Finding(
            AlertType.HOST_NEVER_FLUSHES,
            "hosts write for minutes without a flush, so a power cut would lose their last writes: %s%s; run 'sandrift volume set %s --cache-mode write-through'"
                .formatted(named, more, volumes.size() == 1 ? volumes.get(0) : "NAME"),
            volumes));
  }
}
