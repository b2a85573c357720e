package io.sandrift.load.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalFirstHostProviderTest {

  private static final InetSocketAddress LOCAL = new InetSocketAddress("192.0.2.11", 3262);
  private static final InetSocketAddress OTHER = new InetSocketAddress("192.0.2.12", 3262);

  private long now;
  private final LocalFirstHostProvider hosts =
      new LocalFirstHostProvider(LOCAL, () -> List.of(OTHER), () -> now);

  @Test
  void onlyTheLocalMemberIsTriedDuringAnElection() {
    hosts.next(0);
    now += LocalFirstHostProvider.LOCAL_MEMBER_TIMEOUT.toNanos() - 1;

    assertThat(List.of(hosts.next(0), hosts.next(0))).containsOnly(LOCAL);
  }

  @Test
  void allMembersAreTriedInTurnAfterThat() {
    hosts.next(0);
    now += LocalFirstHostProvider.LOCAL_MEMBER_TIMEOUT.toNanos();

    assertThat(List.of(hosts.next(0), hosts.next(0), hosts.next(0)))
        .containsExactly(OTHER, LOCAL, OTHER);
  }

  @Test
  void eachLostConnectionBeginsWithTheLocalMember() {
    hosts.next(0);
    hosts.onConnected();
    now += Duration.ofHours(1).toNanos();

    assertThat(hosts.next(0)).isEqualTo(LOCAL);
  }

  @Test
  void onlyAClientOfAnotherMemberIsMadeToReconnect() {
    assertThat(hosts.updateServerList(List.of(), OTHER)).isTrue();
    assertThat(hosts.updateServerList(List.of(), LOCAL)).isFalse();
  }
}
