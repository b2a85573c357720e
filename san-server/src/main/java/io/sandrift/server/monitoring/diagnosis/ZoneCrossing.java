package io.sandrift.server.monitoring.diagnosis;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.server.monitoring.diagnosis.Observation.ZoneUse;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The part of a volume's diagnosis that says how much of its read traffic crosses zones, and in
 * which zones its hosts, their servers and its primaries are.
 *
 * @param primaries how many partitions each zone leads
 * @param crossingShare of the bytes read, from 0 to 1; null if no read was counted
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ZoneCrossing(
    Set<String> hosts,
    Set<String> servers,
    Map<String, Long> primaries,
    @Nullable Double crossingShare,
    String summary) {

  static ZoneCrossing of(Map<String, Long> primaries, List<Observation> seen) {
    Set<String> hosts = new TreeSet<>();
    Set<String> servers = new TreeSet<>();
    long bytes = 0;
    double crossing = 0;
    for (Observation server : seen) {
      ZoneUse use = server.zone();
      if (use != null && server.reads() != null && server.sessions() > 0) {
        hosts.addAll(use.hosts());
        servers.add(use.name());
        long read = server.reads().localBytes() + server.reads().forwardedBytes();
        bytes += read;
        crossing +=
            use.farShare() * read + (1 - use.farShare()) * Math.min(read, use.fetchedBytes());
      }
    }
    hosts.remove("");
    servers.remove("");
    long percent = Math.round(100 * crossing / Math.max(1, bytes));
    String led =
        primaries.entrySet().stream()
            .map(zone -> zone.getValue() + " in " + zone.getKey())
            .collect(Collectors.joining(", "));
    return new ZoneCrossing(
        hosts,
        servers,
        primaries,
        bytes == 0 ? null : percent / 100.0,
        (bytes == 0 ? "" : percent + " % of the bytes read cross between zones. ")
            + (hosts.isEmpty() ? "" : "Its hosts are in " + Words.listed(hosts) + ". ")
            + (servers.isEmpty() ? "" : "It is served in " + Words.listed(servers) + ". ")
            + "Primaries: "
            + (led.isEmpty() ? "none in a zone" : led)
            + ".");
  }
}
