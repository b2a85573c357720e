package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.iscsi.LoginRoute;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ClientLinksTest {

  private static final ServerId B = new ServerId("server-b");
  private static final TargetAddress ADDRESS = new TargetAddress("127.0.0.1", 3260);
  private static final DistributionMessages.SessionRef WHO =
      new DistributionMessages.SessionRef(
          "s", "iqn.2026-11.com.example:c", "800000000001", "iqn.2026-11.io.sandrift:v", "");
  private static final DistributionLimits LIMITS =
      new DistributionLimits(
          Duration.ofSeconds(1),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ofSeconds(20),
          10);

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private Instant now = Instant.EPOCH;
  private final ClientLinks links =
      new ClientLinks(new FakeDistributionEnvironment(B), new Worker(thread), LIMITS, new Moved());

  /** A clock that the test sets. */
  private final class Moved extends Clock {
    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public ZoneOffset getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(java.time.ZoneId zone) {
      return this;
    }
  }

  @AfterEach
  void stop() {
    thread.shutdownNow();
  }

  private LoginRoute link(ClientLink kind, boolean isDrained) {
    return links.link(WHO, kind, B, ADDRESS, isDrained);
  }

  private List<String> ended() {
    List<String> asked = new ArrayList<>();
    links.end((server, session) -> asked.add(session + " at " + server));
    return asked;
  }

  @Test
  @Tag("M2")
  void clientThatComesBackFromARedirectIsRelayed() {
    assertThat(link(ClientLink.AUTO, false)).isInstanceOf(LoginRoute.Redirect.class);
    assertThat(link(ClientLink.AUTO, false)).isInstanceOf(LoginRoute.Relay.class);
    assertThat(link(ClientLink.AUTO, false)).isInstanceOf(LoginRoute.Relay.class);
  }

  @Test
  @Tag("S7")
  void clientThatFollowedARedirectIsRedirectedAgain() {
    link(ClientLink.AUTO, false);
    links.arrived(WHO.session());
    assertThat(link(ClientLink.AUTO, false)).isInstanceOf(LoginRoute.Redirect.class);
  }

  @Test
  void clientThatComesBackMuchLaterIsRedirectedAgain() {
    link(ClientLink.AUTO, false);
    now = now.plus(LIMITS.arrival()).plusSeconds(1);
    assertThat(link(ClientLink.AUTO, false)).isInstanceOf(LoginRoute.Redirect.class);
  }

  @Test
  @Tag("M2")
  void aDrainedServerRelaysOnlyClientsThatIgnoreRedirects() {
    assertThat(link(ClientLink.RELAY, true)).isInstanceOf(LoginRoute.Redirect.class);
    assertThat(link(ClientLink.RELAY, true)).isInstanceOf(LoginRoute.Relay.class);
    assertThat(ended()).isEmpty();
  }

  @Test
  void aRelayIsAskedToEndAgainOnlyAfterItsDeadline() {
    link(ClientLink.RELAY, false);
    assertThat(ended()).containsExactly("s at server-b");
    assertThat(ended()).isEmpty();
    now = now.plus(LIMITS.logout()).plus(LIMITS.arrival());
    assertThat(ended()).containsExactly("s at server-b");
  }

  @Test
  void anEndedRelayIsForgotten() throws Exception {
    LoginRoute.Relay relay = (LoginRoute.Relay) link(ClientLink.RELAY, false);
    relay.ended().run();
    thread.submit(() -> {}).get(30, TimeUnit.SECONDS);
    assertThat(ended()).isEmpty();
  }
}
