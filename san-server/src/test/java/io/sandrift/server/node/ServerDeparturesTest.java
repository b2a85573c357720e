package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerDeparturesTest {

  private static final ServerId SERVER = new ServerId("a");

  @ParameterizedTest
  @CsvSource({
    // drained, told to leave, holds nothing; emptied, removed
    "false, false, true,  false, false",
    "true,  false, false, false, false",
    "true,  false, true,  true,  false",
    "true,  true,  false, false, false",
    "true,  true,  true,  true,  true"
  })
  void aServerHasLeftOnlyOnceItIsDrainedAndHoldsNothing(
      boolean drained,
      boolean toldToLeave,
      boolean holdsNothing,
      boolean emptied,
      boolean removed) {
    ServerDepartures departures =
        new ServerDepartures(id -> drained, id -> toldToLeave, id -> holdsNothing);
    assertThat(departures.isEmptied(SERVER)).isEqualTo(emptied);
    assertThat(departures.isRemoved(SERVER)).isEqualTo(removed);
  }
}
