package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestIdsTest {

  private final RequestIds ids = new RequestIds();

  private static RequestId id(String nexus, long number) {
    return new RequestId(nexus, 1, number);
  }

  @Test
  void theLast64RequestsOfANexusAreKnownAndOlderOnesAreNot() {
    for (int i = 0; i <= RequestIds.EACH; i++) {
      ids.add(id("one", i));
    }
    ids.add(id("other", 0));
    assertThat(ids.contains(id("one", 0))).isFalse();
    assertThat(ids.contains(id("one", 1))).isTrue();
    assertThat(ids.contains(id("one", RequestIds.EACH))).isTrue();
    assertThat(ids.contains(id("other", 0))).isTrue();
  }

  @Test
  void theNexusThatHasBeenSilentLongestIsForgottenFirst() {
    for (int i = 0; i < RequestIds.NEXUSES; i++) {
      ids.add(id("nexus " + i, 1));
    }
    ids.add(id("nexus 0", 2));
    ids.add(id("one more", 1));
    assertThat(ids.contains(id("nexus 0", 1))).isTrue();
    assertThat(ids.contains(id("nexus 1", 1))).isFalse();
  }

  @Test
  void aReplicaThatResyncsKnowsWhatThePrimaryKnowsAndHowFarThatReaches() {
    ids.beginAt(5);
    ids.add(id("one", 1));
    RequestIds resynced = new RequestIds();
    resynced.add(id("one", 2));
    resynced.add(ids.known());
    assertThat(resynced.contains(id("one", 1))).isTrue();
    assertThat(resynced.contains(id("one", 2))).isTrue();
    assertThat(resynced.reachesBackTo(4)).isFalse();
    assertThat(resynced.reachesBackTo(5)).isTrue();
  }
}
