package io.sandrift.server.monitoring.waits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sandrift.server.iscsi.session.RoundTripEstimator;
import io.sandrift.server.net.TcpState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each test has one second in which a connection carries 1 MB. */
@Tag("S1")
class ConnectionWaitTest {

  private static final int SECOND = 1_000_000;

  private long segments;
  private long unsent;
  private long windowLimited;
  private long roundTrip = 100;
  private long leastRoundTrip = 100;
  private long outOfOrder;
  private long echoMillis;
  private boolean isWriting;
  private boolean isBackedUp;

  @Test
  void dataInTheSocketAndOnTheLinkWait() {
    segments = 40;
    unsent = 60_000;
    assertThat(measured().linkSeconds()).isCloseTo(0.1, within(0.001));
  }

  @Test
  void aHostThatReadsSlowlyIsNoSlowLink() {
    unsent = 4_000_000;
    windowLimited = SECOND;
    isBackedUp = true;
    assertThat(measured()).isEqualTo(new ConnectionWait(0, true));
  }

  @Test
  void aSlowHostHasHeldItsCommandsEvenIfItsSocketIsEmptyNow() {
    windowLimited = 9 * SECOND / 10;
    assertThat(measured().isHolding()).isTrue();
  }

  @Test
  void aHostThatReadsLateForAMomentHoldsNoCommands() {
    windowLimited = SECOND / 10;
    assertThat(measured().isHolding()).isFalse();
  }

  @Test
  void aWindowThatASlowLinkFillsCountsForItsRoundTrip() {
    segments = 100;
    unsent = 4_000_000;
    windowLimited = SECOND;
    roundTrip = 80_000;
    assertThat(measured().linkSeconds()).isCloseTo(0.08, within(0.001));
  }

  @Test
  void aDelayedAcknowledgementIsNoWait() {
    segments = 1;
    roundTrip = 40_000;
    assertThat(measured().linkSeconds()).isZero();
  }

  @Test
  void aDistantHostIsNoSlowLink() {
    segments = 30;
    roundTrip = 30_000;
    leastRoundTrip = 30_000;
    assertThat(measured().linkSeconds()).isZero();
  }

  @Test
  void writesWaitIfTheyAreLateAndTheLinkHasAQueue() {
    isWriting = true;
    echoMillis = 200;
    roundTrip = 30_000;
    assertThat(measured().linkSeconds()).isCloseTo(0.2, within(0.001));
  }

  @Test
  void writesWaitIfTheyAreLateAndPacketsAreLost() {
    isWriting = true;
    echoMillis = 200;
    outOfOrder = 3;
    assertThat(measured().linkSeconds()).isCloseTo(0.2, within(0.001));
  }

  @Test
  void aHostThatSendsLateOverAFreeLinkIsNoSlowLink() {
    isWriting = true;
    echoMillis = 200;
    assertThat(measured().linkSeconds()).isZero();
  }

  private ConnectionWait measured() {
    ConnectionCounts before =
        new ConnectionCounts(
            "",
            new TcpState(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0),
            false,
            false,
            new RoundTripEstimator.Totals(0, 0),
            0,
            0,
            0);
    TcpState tcp =
        new TcpState(
            1_000_000,
            0,
            segments,
            1000 * segments,
            unsent,
            SECOND,
            windowLimited,
            roundTrip,
            leastRoundTrip,
            outOfOrder,
            0,
            0);
    ConnectionCounts now =
        new ConnectionCounts(
            "",
            tcp,
            isBackedUp,
            false,
            new RoundTripEstimator.Totals(1, 1_000_000 * echoMillis),
            isWriting ? 0 : 1_000_000,
            isWriting ? 1_000_000 : 0,
            0);
    return ConnectionWait.between(before, now, 1, 0.001, new BaselineRtt().of(now));
  }
}
