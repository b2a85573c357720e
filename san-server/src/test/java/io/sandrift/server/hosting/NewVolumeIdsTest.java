package io.sandrift.server.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class NewVolumeIdsTest {

  private static final Member NEW = member("new", Set.of("naa-6"));
  private static final Member OLD = member("old", Set.of());

  private static Member member(String id, Set<String> abilities) {
    return new Member(
        new ServerId(id),
        UUID.randomUUID(),
        List.of("127.0.0.1:3260"),
        "127.0.0.1:3270",
        "127.0.0.1:8480",
        1,
        Set.of(),
        "0.1.0",
        Instant.EPOCH,
        abilities);
  }

  private static int uuidVersion(Member... servers) {
    return NewVolumeIds.next(List.of(servers)).value().version();
  }

  @Test
  void aNewVolumeGetsTheNewIdentifierOnceAllServersPresentIt() {
    assertThat(uuidVersion(NEW, NEW)).isEqualTo(8);
  }

  @Test
  void besideAnOlderServerANewVolumeGetsTheIdentifierThatBothPresent() {
    assertThat(uuidVersion(NEW, OLD)).isEqualTo(4);
  }
}
