package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import io.sandrift.iscsi.pdu.BasicHeader;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class HostLeaseTest implements HostLease.Connection {

  private final MockTicker clock = Ticker.newMockTicker();
  private final EmbeddedChannel channel = EmbeddedChannel.builder().ticker(clock).build();
  private HostLease lease = new HostLease(this, true, channel.eventLoop(), clock::nanoTime);
  private int pings;
  private boolean isAcknowledged;
  private boolean isEstablished = true;

  @Override
  public int ping() {
    return ++pings;
  }

  @Override
  public boolean isEstablished() {
    return isEstablished;
  }

  @Override
  public boolean wasAcknowledgedWithin(Duration time) {
    return isAcknowledged;
  }

  @Test
  void aHostThatIsHeardEveryFiveSecondsKeepsItsLease() {
    for (int i = 0; i < 10; i++) {
      pass(5);
      lease.heard();
    }
    assertThat(left()).isEqualTo(HostLease.TERM);
  }

  @Test
  void dataAfterASilenceDoNotExtendTheLease() {
    pass(7);
    lease.heard();
    lease.heard();
    assertThat(left()).isNegative();
  }

  @Test
  void theAnswerToThePingRenewsTheLease() {
    lapseAndRenew();
    lease.answered(pings + 1);
    assertThat(left()).isNegative();
    lease.answered(pings);
    assertThat(left()).isEqualTo(HostLease.TERM);
  }

  @Test
  void anAnswerThatHasWaitedRenewsNothing() {
    lapseAndRenew();
    pass(25);
    lease.answered(pings);
    lease.heard();
    assertThat(left()).isNegative();
  }

  @Test
  void onePingIsInFlightAtATime() {
    lapseAndRenew();
    lapseAndRenew();
    assertThat(pings).isOne();
    lease.answered(pings);
    lapseAndRenew();
    assertThat(pings).isEqualTo(2);
  }

  @Test
  void aHostThatIgnoresPingsIsJudgedByItsTcp() {
    lapseAndRenew();
    pass(1);
    assertThat(left()).isNegative();
    isAcknowledged = true;
    pass(1);
    assertThat(left()).isPositive();
  }

  @Test
  void aHostThatSendsPingsIsNotJudgedByTheTcpOfARelay() {
    lease.answered(BasicHeader.RESERVED_TAG);
    isAcknowledged = true;
    lapseAndRenew();

    pass(2);

    assertThat(left()).isNegative();
  }

  @Test
  void aHostWithOnePathIsPingedOnlyIfItPings() {
    lease = new HostLease(this, false, channel.eventLoop(), clock::nanoTime);
    lapseAndRenew();
    pass(1);
    assertThat(left()).isPositive();
    assertThat(pings).isZero();

    lease.answered(BasicHeader.RESERVED_TAG);
    lapseAndRenew();

    assertThat(pings).isOne();
  }

  @Test
  void aConnectionThatItsHostHasClosedIsNotRenewed() {
    isAcknowledged = true;
    isEstablished = false;
    lapseAndRenew();
    pass(1);
    assertThat(left()).isNegative();
  }

  private void lapseAndRenew() {
    pass(7);
    lease.renew();
    channel.runPendingTasks();
  }

  private void pass(int seconds) {
    clock.advance(seconds, TimeUnit.SECONDS);
    channel.runPendingTasks();
  }

  private Duration left() {
    return Duration.ofNanos(lease.expiryNanos() - clock.nanoTime());
  }
}
