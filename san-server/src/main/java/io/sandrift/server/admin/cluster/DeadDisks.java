package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.volume.redundancy.RedundancyMessages;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The names of the disks that are missing, hung or failed, as the servers have just reported them.
 * Does no I/O.
 *
 * @param byServer the disk names of each server; omits servers that didn't answer
 */
record DeadDisks(Map<String, List<String>> byServer) {

  static DeadDisks in(Map<ServerId, PeerQueries.Reply<UsageQuery.Store>> stores) {
    Map<String, List<String>> byServer = new TreeMap<>();
    stores.forEach(
        (server, reply) -> {
          UsageQuery.Store store = reply.view();
          if (store != null && store.deadDisks() != null) {
            byServer.put(server.value(), store.deadDisks());
          }
        });
    return new DeadDisks(byServer);
  }

  /** Whether the alert is about a dead disk, at a server that has none any more. */
  boolean isOver(Alert alert) {
    return isAboutOne(alert) && List.of().equals(byServer.get(alert.server()));
  }

  /** Whether the alert is about a dead disk. */
  static boolean isAboutOne(Alert alert) {
    return Stream.of(AlertType.DISK_MISSING, AlertType.DISK_HUNG, AlertType.DISK_FAILED)
        .anyMatch(alert::is);
  }

  /** Replaces generic advice about an unnamed disk with advice that names the dead disks. */
  String namedIn(String advice) {
    List<String> names =
        byServer.entrySet().stream()
            .flatMap(each -> each.getValue().stream().map(disk -> each.getKey() + ":" + disk))
            .toList();
    return names.isEmpty() || !advice.equals(RedundancyMessages.FOR_AN_UNNAMED_DISK)
        ? advice
        : "bring back or remove the "
            + (names.size() == 1 ? "disk " : "disks ")
            + Words.listed(names);
  }
}
