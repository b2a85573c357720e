package io.sandrift.server.monitoring.alert;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.path.Split;
import io.sandrift.volume.text.Words;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The set of servers that are starved, that is, short of processor time or swapping.
 *
 * <p>Everything that such a server does is late, so its disks and links seem slow too. This class
 * suppresses those misleading findings and alerts. Does no I/O.
 */
public record StarvedServers(Set<ServerId> ids) {

  public static final StarvedServers NONE = new StarvedServers(Set.of());

  /**
   * The alerts that are based on measured durations. {@code DiskHung} isn't among them, because its
   * timeout grows instead.
   */
  private static final Set<AlertType> SYMPTOMS =
      EnumSet.of(
          AlertType.LINK_FAULTY,
          AlertType.DISK_SLOW,
          AlertType.SERVER_SLOW,
          AlertType.SERVER_IMPAIRED,
          AlertType.SATURATED,
          AlertType.STORE_STALLED,
          AlertType.LATENCY_HIGH,
          AlertType.FLUSH_SLOW);

  /** The servers that have the alert {@code ServerStarved}. */
  public static StarvedServers in(List<Alert> alerts) {
    return new StarvedServers(
        alerts.stream()
            .filter(alert -> alert.is(AlertType.SERVER_STARVED))
            .map(alert -> new ServerId(alert.server()))
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  /** The alerts without the symptoms at starved servers. */
  static List<Alert> withoutSymptoms(List<Alert> alerts) {
    StarvedServers starved = in(alerts);
    return alerts.stream()
        .filter(
            alert ->
                starved.ids.stream().noneMatch(id -> id.value().equals(alert.server()))
                    || SYMPTOMS.stream().noneMatch(alert::is))
        .toList();
  }

  /** One server's findings, without the symptoms if it is starved or just has been. */
  public List<Finding> withoutSymptoms(ServerId server, List<Finding> findings) {
    return contains(server)
            || findings.stream().anyMatch(each -> each.type() == AlertType.SERVER_STARVED)
        ? findings.stream().filter(each -> !SYMPTOMS.contains(each.type())).toList()
        : findings;
  }

  /** Rewords a split at a starved server, since servers that answer late only look like one. */
  public String asCauseOfSplit(Split split) {
    List<ServerId> late = ids.stream().filter(split.ends()::contains).toList();
    return late.isEmpty()
        ? split.words()
        : split
                .words()
                .replace("is split", "has servers that don't answer in time")
                .replaceFirst("; check .*", "")
            + "; first give "
            + Words.listed(late)
            + " more processor time or memory";
  }

  public boolean contains(ServerId server) {
    return ids.contains(server);
  }

  /** Whether the description of a faulty link of a server names a starved server at its far end. */
  public boolean explainsLink(ServerId from, String fault) {
    return ids.stream().anyMatch(id -> fault.contains("servers " + from + " and " + id + " "));
  }
}
