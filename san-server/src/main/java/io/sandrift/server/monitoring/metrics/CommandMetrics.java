package io.sandrift.server.monitoring.metrics;

import com.codahale.metrics.Counter;
import io.sandrift.server.iscsi.session.CommandKind;
import io.sandrift.server.iscsi.session.CommandMeter;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * Counts the SCSI commands and bytes of all sessions, and records the commands' latency. Counting
 * is a few additions on the event loop; {@link ServerSampler} reads the counts.
 */
public final class CommandMetrics implements CommandMeter {

  private final Map<CommandKind, Counter> commands = new EnumMap<>(CommandKind.class);
  private final Map<CommandKind, HdrReservoir> reservoirs = new EnumMap<>(CommandKind.class);
  private final Map<CommandKind, TimeHistogram> times = new EnumMap<>(CommandKind.class);
  private final Counter bytesRead;
  private final Counter bytesWritten;

  public CommandMetrics(Measurements measurements) {
    for (CommandKind kind : CommandKind.values()) {
      String label = kind.name().toLowerCase(Locale.ROOT);
      HdrReservoir reservoir = new HdrReservoir();
      commands.put(kind, measurements.counter(ServerMetrics.COMMANDS, label));
      reservoirs.put(kind, reservoir);
      times.put(kind, measurements.histogram(ServerMetrics.COMMAND_SECONDS, label, reservoir));
    }
    bytesRead = measurements.counter(ServerMetrics.BYTES, "read");
    bytesWritten = measurements.counter(ServerMetrics.BYTES, "written");
  }

  @Override
  public void ended(CommandKind kind, long nanos) {
    of(commands, kind).inc();
    of(times, kind).update(nanos);
  }

  @Override
  public void read(long bytes) {
    bytesRead.inc(bytes);
  }

  @Override
  public void written(long bytes) {
    bytesWritten.inc(bytes);
  }

  // ---- What the sampler reads.

  long commands(CommandKind kind) {
    return of(commands, kind).getCount();
  }

  long bytesRead() {
    return bytesRead.getCount();
  }

  long bytesWritten() {
    return bytesWritten.getCount();
  }

  /** The time of all answered commands together. */
  long busyNanos() {
    return times.values().stream().mapToLong(TimeHistogram::sumNanos).sum();
  }

  /** Ends a window, and returns the histogram of its reads and writes. */
  Histogram endWindow() {
    Histogram blocks = HdrReservoir.empty();
    Histogram others = HdrReservoir.empty();
    reservoirs.forEach(
        (kind, reservoir) ->
            reservoir.endWindow(
                kind == CommandKind.READ || kind == CommandKind.WRITE ? blocks : others));
    return blocks;
  }

  private static <T> T of(Map<CommandKind, T> map, CommandKind kind) {
    T value = map.get(kind);
    if (value == null) {
      throw new IllegalStateException("nothing counts " + kind);
    }
    return value;
  }
}
