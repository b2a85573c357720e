package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.Seeded;
import io.sandrift.server.iscsi.login.LoginQuery;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.net.Trace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Logins that wait for a routing decision. */
@Timeout(60)
class LoginRoutingIT {

  private static final InitiatorOptions HASTY =
      InitiatorOptions.DEFAULT.withTimeouts(
          Duration.ofSeconds(5),
          Duration.ofSeconds(20),
          Duration.ofSeconds(20),
          Duration.ofSeconds(20));

  @TempDir Path first;
  @TempDir Path second;

  @Test
  void aLoginWaitsForTheDecisionAndIsServedHere() throws Exception {
    try (TestTarget target = TestTarget.start(first);
        Initiator initiator = new Initiator(HASTY)) {
      routeTo(target, new LoginRoute.Here("0123456789ab", Trace.NONE));
      try (BlockDevice disk = initiator.open(url(target))) {
        assertThat(disk.sizeBytes()).isEqualTo(64L << 20);
        assertThat(target.target().listSessions())
            .extracting(session -> session.identity().id())
            .containsExactly("0123456789ab");
      }
    }
  }

  @Test
  @Tag("S7")
  void aLoginIsRedirectedWhereTheDecisionSays() throws Exception {
    try (TestTarget reached = TestTarget.start(first);
        TestTarget selected = TestTarget.start(second);
        Initiator initiator = new Initiator(HASTY)) {
      routeTo(reached, new LoginRoute.Redirect(address(selected), Trace.NONE));
      try (BlockDevice disk = initiator.open(url(reached))) {
        assertThat(disk.info().portal()).endsWith(":" + selected.portal().getPort());
        assertThat(reached.target().listSessions()).isEmpty();
      }
    }
  }

  @Seeded
  @Tag("M2")
  @Tag("I4")
  void aRelayedConnectionCarriesDataBothWays(long seed) throws Exception {
    byte[] written = new byte[8 << 20];
    new Random(seed).nextBytes(written);
    try (TestTarget reached = TestTarget.start(first);
        TestTarget selected = TestTarget.start(second);
        Initiator initiator = new Initiator(HASTY)) {
      routeTo(reached, new LoginRoute.Relay(address(selected), () -> {}, Trace.NONE));
      try (BlockDevice disk = initiator.open(url(reached))) {
        disk.write(0, ByteBuffer.wrap(written));
        ByteBuffer read = ByteBuffer.allocate(written.length);
        disk.read(0, read);
        assertThat(read.array()).isEqualTo(written);
        assertThat(disk.info().portal()).endsWith(":" + reached.portal().getPort());
        assertThat(reached.target().listSessions()).isEmpty();
        assertThat(selected.target().listSessions()).hasSize(1);
      }
    }
  }

  @Test
  @Tag("M2")
  void aDecisionThatIsThereAtOnceIsCarriedOutAsOneThatComesLater() throws Exception {
    try (TestTarget reached = TestTarget.start(first);
        TestTarget selected = TestTarget.start(second);
        Initiator initiator = new Initiator(HASTY)) {
      for (LoginRoute route :
          List.of(
              new LoginRoute.Relay(address(selected), () -> {}, Trace.NONE),
              new LoginRoute.Redirect(address(selected), Trace.NONE))) {
        routeTo(reached, () -> CompletableFuture.completedFuture(route));
        try (BlockDevice disk = initiator.open(url(reached))) {
          disk.read(0, ByteBuffer.allocate(4096));
          assertThat(selected.target().listSessions()).hasSize(1);
        }
      }
    }
  }

  @Test
  void aLoginWaitsForATargetThatIsJustComing() throws Exception {
    try (TestTarget target = TestTarget.start(first);
        Initiator initiator = new Initiator(HASTY)) {
      PresentedTargets targets = target.target().directory();
      Target coming = targets.find(TestTarget.NAME);
      targets.withdraw(TestTarget.NAME);
      target.search =
          name ->
              CompletableFuture.runAsync(() -> targets.publish(coming))
                  .thenApply(published -> true);

      try (BlockDevice disk = initiator.open(url(target))) {
        assertThat(disk.sizeBytes()).isEqualTo(64L << 20);
      }
    }
  }

  @Test
  void aTargetThatMayExistIsNotSaidToBeMissing() throws Exception {
    try (TestTarget target = TestTarget.start(first);
        Initiator initiator = new Initiator(HASTY)) {
      PresentedTargets targets = target.target().directory();
      targets.withdraw(TestTarget.NAME);
      target.search = name -> CompletableFuture.completedFuture(false);

      assertThatThrownBy(() -> initiator.open(url(target))).hasStackTraceContaining("0x0301");
    }
  }

  @Test
  void aLoginThatCannotBeRelayedIsRefusedForNow() throws Exception {
    try (TestTarget reached = TestTarget.start(first);
        TestTarget gone = TestTarget.start(second);
        Initiator initiator = new Initiator(HASTY)) {
      TargetAddress address = address(gone);
      gone.close();
      routeTo(reached, new LoginRoute.Relay(address, () -> {}, Trace.NONE));
      assertThatThrownBy(() -> initiator.open(url(reached)))
          .hasMessageContaining("can't serve the login now");
    }
  }

  @Test
  @Tag("S7")
  void routingUsesTheAdvertisedAddressOfAForwardedPort() throws Exception {
    TargetAddress told = new TargetAddress("198.51.100.7", 3260, 1);
    try (TestTarget target = TestTarget.start(first);
        Initiator initiator = new Initiator(HASTY)) {
      int port = target.target().listen(new InetSocketAddress("127.0.0.1", 0), told).getPort();
      List<TargetAddress> reached = new CopyOnWriteArrayList<>();
      distribute(
          target,
          by -> {
            reached.add(by);
            return CompletableFuture.completedFuture(
                new LoginRoute.Here("0123456789ab", Trace.NONE));
          });
      initiator.open(TestTarget.url("127.0.0.1:" + port)).close();
      assertThat(reached).containsExactly(told);
    }
  }

  @Test
  void aRefusedLoginIsLoggedWithItsInitiatorAndVolume() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger(ConnectionHandler.class);
    Level before = logger.getLevel();
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    logger.addAppender(logged);
    logger.setLevel(Level.INFO);
    try (TestTarget target = TestTarget.start(first);
        Initiator initiator = new Initiator(HASTY)) {
      DeviceUrl unknown =
          DeviceUrl.parse(
              "iscsi://127.0.0.1:" + target.portal().getPort() + "/" + TestTarget.NAME + "-not/0");

      assertThatThrownBy(() -> initiator.open(unknown)).isInstanceOf(IOException.class);
    } finally {
      logger.detachAppender(logged);
      logger.setLevel(before);
    }

    assertThat(logged.list)
        .anySatisfy(
            line ->
                assertThat(line.getFormattedMessage())
                    .contains(HASTY.initiatorName().value(), TestTarget.NAME + "-not"));
  }

  /** Every login is decided a moment later, on another thread. */
  private static void routeTo(TestTarget target, LoginRoute route) {
    routeTo(
        target,
        () ->
            CompletableFuture.supplyAsync(
                () -> route, CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS)));
  }

  private static void routeTo(TestTarget target, Supplier<CompletableFuture<LoginRoute>> route) {
    distribute(target, reached -> route.get());
  }

  private static void distribute(
      TestTarget target, Function<TargetAddress, CompletableFuture<LoginRoute>> route) {
    target.distribution =
        new ClientDistribution() {
          @Override
          public CompletableFuture<LoginRoute> route(
              LoginQuery query, Target wanted, TargetAddress reached, InetAddress client) {
            return route.apply(reached);
          }

          @Override
          public void began(Session session) {}

          @Override
          public void ended(Session session) {}
        };
  }

  private static TargetAddress address(TestTarget target) {
    return new TargetAddress("127.0.0.1", target.portal().getPort());
  }

  private static DeviceUrl url(TestTarget target) throws Exception {
    return DeviceUrl.parse(
        "iscsi://127.0.0.1:" + target.portal().getPort() + "/" + TestTarget.NAME + "/0");
  }
}
