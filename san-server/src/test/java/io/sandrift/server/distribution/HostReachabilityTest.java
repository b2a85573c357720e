package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S7")
class HostReachabilityTest {

  private static final ServerId OTHER = new ServerId("server-b");
  private static final DistributionMessages.SessionRef HOST = who("one", "192.0.2.50");

  private Instant now = Instant.EPOCH;
  private final FakeDistributionEnvironment environment = new FakeDistributionEnvironment(OTHER);
  private final HostReachability paths = new HostReachability(environment, () -> now);

  HostReachabilityTest() {
    environment.hearAll(now);
  }

  @Test
  void aHostThatDidNotArriveAvoidsThatServerAndOthersDoNot() {
    comesBackFrom(OTHER, HostReachability.MIN_CONNECT_ATTEMPT);

    assertThat(paths.avoidedBy(HOST, "default")).containsExactly(OTHER);
    assertThat(paths.avoidedBy(who("two", "192.0.2.51"), "default")).isEmpty();
  }

  @Test
  void quickRefusalsAddUp() {
    comesBackFrom(OTHER, HostReachability.MIN_CONNECT_ATTEMPT.dividedBy(2));
    assertThat(paths.avoidedBy(HOST, "default")).isEmpty();

    comesBackFrom(OTHER, HostReachability.MIN_CONNECT_ATTEMPT.dividedBy(2));
    assertThat(paths.avoidedBy(HOST, "default")).containsExactly(OTHER);
  }

  @Test
  void aHostThatArrivedMayComeBack() {
    paths.redirected(HOST, OTHER);
    paths.arrived(HOST.session());
    now = now.plus(HostReachability.MIN_CONNECT_ATTEMPT);
    paths.onGroupPortalLogin(HOST);

    assertThat(paths.avoidedBy(HOST, "default")).isEmpty();
  }

  @Test
  void theServerIsTriedAgainLater() {
    comesBackFrom(OTHER, HostReachability.MIN_CONNECT_ATTEMPT);
    now = now.plus(HostReachability.AVOID_TIME).plusSeconds(1);

    assertThat(paths.avoidedBy(HOST, "default")).isEmpty();
  }

  @Test
  void aHostThatArrivesNowhereIsNotLockedOut() {
    comesBackFrom(OTHER, HostReachability.MIN_CONNECT_ATTEMPT);
    comesBackFrom(FakeDistributionEnvironment.SELF, HostReachability.MIN_CONNECT_ATTEMPT);

    assertThat(paths.avoidedBy(HOST, "default")).isEmpty();
  }

  private void comesBackFrom(ServerId server, Duration after) {
    paths.redirected(HOST, server);
    now = now.plus(after);
    paths.onGroupPortalLogin(HOST);
  }

  private static DistributionMessages.SessionRef who(String name, String address) {
    return new DistributionMessages.SessionRef(name, name, "1", "db", "", address, null);
  }
}
