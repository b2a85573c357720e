package io.sandrift.acceptance.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlameTest {
  private static final Set<String> HARMED = Set.of("server-3");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "The disk doesn't answer; other replicas take over",
        "DiskHung: server server-3 gets no answer",
        "This server is split from server-2; check the network at peer.address",
        "volume db has 0 of 2 copies ('sandrift volume recover db' accepts the loss)",
        "server server-3 is down; server server-1 is down"
      })
  void aMessageAboutAHealthyPartIsWrong(String message) {
    assertThat(Blame.wronglyBlamed(message, HARMED)).isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "server server-1 is short of processor time: its CPU limit holds it to 0.04 cores",
        "server server-3 is down, and holds 8 partitions of db"
      })
  void aMessageAboutWhatTheTestDidIsRight(String message) {
    assertThat(Blame.wronglyBlamed(message, HARMED)).isEmpty();
  }
}
