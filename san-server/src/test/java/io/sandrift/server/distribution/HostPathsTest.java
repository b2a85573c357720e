package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S7")
class HostPathsTest {

  private static final ServerId OTHER = new ServerId("server-b");
  private static final DistributionMessages.Who HOST = who("one", "192.0.2.50");

  private Instant now = Instant.EPOCH;
  private final Alone environment = new Alone(OTHER);
  private final HostPaths paths = new HostPaths(environment, () -> now);

  HostPathsTest() {
    environment.hearAll(now);
  }

  @Test
  void aHostThatDidNotArriveAvoidsThatServerAndOthersDoNot() {
    comesBackFrom(OTHER, HostPaths.ATTEMPT);

    assertThat(paths.avoidedBy(HOST, "default")).containsExactly(OTHER);
    assertThat(paths.avoidedBy(who("two", "192.0.2.51"), "default")).isEmpty();
  }

  @Test
  void quickRefusalsAddUp() {
    comesBackFrom(OTHER, HostPaths.ATTEMPT.dividedBy(2));
    assertThat(paths.avoidedBy(HOST, "default")).isEmpty();

    comesBackFrom(OTHER, HostPaths.ATTEMPT.dividedBy(2));
    assertThat(paths.avoidedBy(HOST, "default")).containsExactly(OTHER);
  }

  @Test
  void aHostThatArrivedMayComeBack() {
    paths.redirected(HOST, OTHER);
    paths.arrived(HOST.session());
    now = now.plus(HostPaths.ATTEMPT);
    paths.asks(HOST);

    assertThat(paths.avoidedBy(HOST, "default")).isEmpty();
  }

  @Test
  void theServerIsTriedAgainLater() {
    comesBackFrom(OTHER, HostPaths.ATTEMPT);
    now = now.plus(HostPaths.DISTRUST).plusSeconds(1);

    assertThat(paths.avoidedBy(HOST, "default")).isEmpty();
  }

  @Test
  void aHostThatArrivesNowhereIsNotLockedOut() {
    comesBackFrom(OTHER, HostPaths.ATTEMPT);
    comesBackFrom(Alone.SELF, HostPaths.ATTEMPT);

    assertThat(paths.avoidedBy(HOST, "default")).isEmpty();
  }

  private void comesBackFrom(ServerId server, Duration after) {
    paths.redirected(HOST, server);
    now = now.plus(after);
    paths.asks(HOST);
  }

  private static DistributionMessages.Who who(String name, String address) {
    return new DistributionMessages.Who(name, name, "1", "db", "", address, null);
  }
}
