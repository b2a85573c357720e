package io.sandrift.server.iscsi.qos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.session.Throttle;
import io.sandrift.volume.catalog.Burst;
import io.sandrift.volume.catalog.Limits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three servers' limiters and their hosts, in virtual time. */
@Tag("S11")
class LimiterTest {

  private static final long STEP_NANOS = 2_000_000;
  private static final int STEPS_PER_SECOND = 500;
  private static final int GREEDY = 1_000_000;
  private static final int MIB = 1 << 20;

  private final List<Server> servers = new ArrayList<>();
  private long step;

  /** One session at one server. */
  private final class Server {
    final int number = servers.size();
    final ServerId id = new ServerId("s" + number);
    final Limiter limiter;
    final Throttle throttle;
    int wantedIops;
    int bytes = 4096;
    boolean hangs;
    double queued;
    double done;

    Server(Limits limits) {
      limiter = new Limiter(limits, () -> step * STEP_NANOS, woken -> {});
      throttle = limiter.join();
    }

    void step() {
      queued = wantedIops == 0 ? 0 : Math.min(64, queued + (double) wantedIops / STEPS_PER_SECOND);
      while (queued >= 1 && throttle.delayNanos(bytes) == 0) {
        queued--;
        done++;
      }
      // The servers' rounds drift against each other.
      if (step % (125 + number) == 40L * number && limiter.isAwake() && limiter.endInterval()) {
        for (Server other : servers) {
          if (other != this && !other.hangs && other.limiter.isAwake()) {
            other.limiter.receive(id, limiter.claim());
            limiter.receive(other.id, other.limiter.claim());
          }
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"9000,0,0", "9000,9000,9000", "9000,400,0", "9000,9000,20", "450,450,450"})
  void allServersTogetherKeepTheLimit(int first, int second, int third) {
    limit(1000, 0, "none");
    want(first, second, third);

    assertThat(iops(10)).isCloseTo(1000, withinPercentage(5));
    assertThat(iops(1)).isCloseTo(1000, withinPercentage(5));
  }

  @Test
  void aModestServerGetsAllItWantsAndTheOthersShareTheRest() {
    limit(1000, 0, "none");
    want(100, GREEDY, GREEDY);
    iops(60);

    iops(1);

    assertThat(servers.get(0).done).isCloseTo(100, withinPercentage(2));
    assertThat(servers.get(1).done).isCloseTo(450, withinPercentage(5));
  }

  @Test
  void bandwidthHoldsWithCommandsThatTakeLongerThanARound() {
    limit(1000, 2 * MIB, "none");
    servers.forEach(server -> server.bytes = MIB);
    want(GREEDY, GREEDY, GREEDY);

    assertThat(iops(60)).isCloseTo(2, withinPercentage(5));
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.02, 0.1, 0.3, 1, 3})
  void theLimitHoldsForAHostThatKeepsChangingItsPath(double secondsOnEach) {
    limit(1000, 0, "none");
    int changes = (int) (60 / secondsOnEach);
    double sum = 0;

    for (int i = 0; i < changes; i++) {
      want(i % 2 * GREEDY, (1 - i % 2) * GREEDY, 0);
      sum += iops(secondsOnEach);
    }

    assertThat(sum / changes).isCloseTo(1000, withinPercentage(5));
  }

  @Test
  void thePartOfAServerThatHangsGoesToTheOthers() {
    limit(1000, 0, "none");
    want(GREEDY, GREEDY, GREEDY);
    iops(5);

    servers.get(0).hangs = true;
    iops(3);

    assertThat(iops(2)).isCloseTo(1000, withinPercentage(5));
  }

  @Test
  void aBurstLastsItsTimeAndIsEarnedBackByResting() {
    limit(1000, 0, "2x:30s");
    for (int i = 0; i < 2; i++) {
      want(GREEDY, GREEDY, 0);
      assertThat(iops(30)).isCloseTo(2000, withinPercentage(5));
      assertThat(iops(30)).isCloseTo(1000, withinPercentage(5));
      want(0, 0, 0);
      iops(32);
    }
  }

  @Test
  void aSessionThatMovesGetsNoNewBurst() {
    limit(1000, 0, "2x:30s");
    want(GREEDY, 0, 0);
    iops(40);

    want(0, GREEDY, 0);

    assertThat(iops(20)).isCloseTo(1000, withinPercentage(5));
  }

  @Test
  void anIdleVolumeNeedsNoRounds() {
    limit(1000, 0, "2x:5s");
    want(GREEDY, GREEDY, 0);
    iops(10);

    want(0, 0, 0);
    iops(12);

    assertThat(servers).noneMatch(server -> server.limiter.isAwake());
  }

  @Test
  void anAbortedCommandCostsNothing() {
    limit(0, MIB, "none");
    Throttle throttle = servers.get(0).throttle;
    throttle.delayNanos(MIB);
    throttle.delayNanos(10 * MIB);

    throttle.cancel();
    iops(1.1);

    assertThat(throttle.delayNanos(4096)).isZero();
  }

  @Test
  void theWindowHoldsASecondOfCommandsAndAtLeastOne() {
    limit(0, 4 * MIB, "none");
    Throttle throttle = servers.get(0).throttle;

    assertThat(List.of(throttle.maxWaiting(MIB), throttle.maxWaiting(16 * MIB)))
        .containsExactly(4, 1);
  }

  private void limit(int iops, int bytesPerSecond, String burst) {
    for (int i = 0; i < 3; i++) {
      servers.add(new Server(new Limits(iops, bytesPerSecond, Burst.parse(burst), 0)));
    }
  }

  private void want(int... iops) {
    servers.forEach(server -> server.wantedIops = iops[server.number]);
  }

  /** Lets time pass, and returns the rate of all servers together. */
  private double iops(double seconds) {
    servers.forEach(server -> server.done = 0);
    for (long end = step + Math.round(seconds * STEPS_PER_SECOND); step < end; step++) {
      for (Server server : servers) {
        if (!server.hangs) {
          server.step();
        }
      }
    }
    return servers.stream().mapToDouble(server -> server.done).sum() / seconds;
  }
}
