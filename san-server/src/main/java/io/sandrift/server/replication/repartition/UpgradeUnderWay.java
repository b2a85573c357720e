package io.sandrift.server.replication.repartition;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.Feature;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether partitions must stay in place because some servers run an older version.
 * Everything else continues during a rolling upgrade. Pure.
 */
final class UpgradeUnderWay {

  private UpgradeUnderWay() {}

  /**
   * The reason why no partition moves now, and the remedy; empty if moves are allowed.
   *
   * @param members the servers that are registered now
   * @param absent the absent servers that ran an older version
   */
  static Optional<String> obstacle(Collection<Member> members, Collection<ServerId> absent) {
    String older =
        Stream.concat(
                Feature.REPLICAS.lackingAmong(members).stream().map(ServerId::value),
                absent.stream().map(server -> server + " (not running)"))
            .sorted()
            .collect(Collectors.joining(", "));
    return older.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "partitions move only once all servers have the new version; still to be upgraded: "
                + older);
  }
}
