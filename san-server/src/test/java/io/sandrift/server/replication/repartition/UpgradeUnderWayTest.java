package io.sandrift.server.replication.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.Feature;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class UpgradeUnderWayTest {

  private static Member member(String id, Set<String> abilities) {
    return new Member(
        new ServerId(id),
        UUID.randomUUID(),
        List.of("127.0.0.1:3260"),
        "127.0.0.1:3261",
        "127.0.0.1:8080",
        1,
        Set.of(),
        "0.1.0",
        Instant.EPOCH,
        abilities);
  }

  @Test
  void partitionsMoveOnceAllServersAreNew() {
    Member latest = member("c", Feature.abilities());
    assertThat(UpgradeUnderWay.obstacle(List.of(latest), List.of())).isEmpty();
    assertThat(
            UpgradeUnderWay.obstacle(
                List.of(member("b", Set.of("naa-6")), latest, member("a", Set.of())),
                List.of(new ServerId("d"))))
        .hasValue(
            "partitions move only once all servers have the new version; still to be upgraded:"
                + " a, b, d (not running)");
  }
}
