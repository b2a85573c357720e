package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoundTripEstimatorTest {

  private final RoundTripEstimator echo = new RoundTripEstimator(0);

  @ParameterizedTest
  @ValueSource(ints = {7, -1, Integer.MAX_VALUE})
  void theLastCommandThatHasNotSeenAnAnswerGivesItsRoundTrip(int statSn) {
    echo.answered(statSn, 0);
    echo.commanded(statSn - 1, 100);
    echo.commanded(statSn, 300);
    echo.commanded(statSn + 1, 400);
    assertThat(echo.totals()).isEqualTo(new RoundTripEstimator.Totals(1, 300));
  }

  @Test
  void aHostsPauseIsNoRoundTrip() {
    echo.answered(7, 0);
    echo.commanded(8, 9_000_000_000L);
    assertThat(echo.totals()).isEqualTo(new RoundTripEstimator.Totals(1, 0));
  }
}
