package io.sandrift.load.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Samples;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node's control process with its instances, over real sockets and a real ZooKeeper. */
@Tag("I13")
@Timeout(120)
class NodeMonitorTest {

  private static final Duration SOON = Duration.ofSeconds(60);

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private CuratorFramework zookeeper;
  private NodeMonitor monitor;

  @BeforeEach
  void start() throws Exception {
    zookeeper = CuratorFrameworkFactory.newClient(ENSEMBLE.connectString(), new RetryForever(50));
    zookeeper.start();
    monitor = new NodeMonitor("host-1", loopback(0), zookeeper, Clock.systemUTC());
  }

  @AfterEach
  void stop() {
    monitor.close();
    zookeeper.close();
  }

  @Test
  @Tag("I9")
  void theInstancesOfANodeAreKnownToEachOtherAndToTheCluster() {
    try (ServiceReporter a = new ServiceReporter(loopback(monitor.port()), messages("a", 16));
        ServiceReporter b = new ServiceReporter(loopback(monitor.port()), messages("b", 8));
        NodeDirectory nodes = new NodeDirectory(zookeeper)) {
      nodes.start();
      a.start();
      b.start();
      await()
          .atMost(SOON)
          .until(() -> a.report().filter(node -> node.instances().size() == 2).isPresent());
      await()
          .atMost(SOON)
          .until(
              () ->
                  nodes
                      .nodeOf(new ServerId("a"))
                      .filter(node -> node.instances().size() == 2)
                      .isPresent());
      assertThat(nodes.nodeOf(new ServerId("a")).orElseThrow().instances())
          .extracting(InstanceRating::instance)
          .containsExactlyInAnyOrder(new ServerId("a"), new ServerId("b"));
      assertThat(nodes.nodeOf(new ServerId("b"))).map(NodeReport::node).contains("host-1");
      assertThat(a.report().orElseThrow().load()).isEqualTo(0.375);
    }
  }

  @Test
  @Tag("I9")
  void theNextIntakeIsInTheNodesListAtOnceAndThenKnownToTheCluster() throws Exception {
    try (ServiceReporter a = new ServiceReporter(loopback(monitor.port()), messages("a", 16));
        ServiceReporter b = new ServiceReporter(loopback(monitor.port()), messages("b", 8));
        NodeDirectory nodes = new NodeDirectory(zookeeper)) {
      nodes.start();
      a.start();
      b.start();
      await()
          .atMost(SOON)
          .until(() -> a.report().filter(node -> node.instances().size() == 2).isPresent());
      NodeIntake next = new NodeIntake("gold", new ServerId("b"), 8);
      assertThat(a.ask(new IntakeClaim("gold", 8, null, null)).get(30, TimeUnit.SECONDS))
          .hasValueSatisfying(node -> assertThat(node.intake("gold")).contains(next));
      await()
          .atMost(SOON)
          .until(
              () ->
                  nodes.nodeOf(new ServerId("a")).flatMap(node -> node.intake("gold")).isPresent());
    }
  }

  @Test
  void aClaimEntersNothingWhenNoControlProcessAnswers() throws Exception {
    int port = monitor.port();
    monitor.close();
    try (ServiceReporter a = new ServiceReporter(loopback(port), messages("a", 16))) {
      assertThat(a.ask(new IntakeClaim("gold", 8, null, null)).get(30, TimeUnit.SECONDS)).isEmpty();
    }
  }

  @Test
  void aReporterReconnectsToARestartedControlProcess() throws Exception {
    byte[] report =
        ServiceJson.encode(new NodeReport("host-2", Samples.NOON, 0, List.of(), List.of()));
    try (ServerSocket control = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        ServiceReporter a =
            new ServiceReporter(loopback(control.getLocalPort()), messages("a", 16))) {
      control.setSoTimeout((int) SOON.toMillis());
      a.start();
      control.accept().close();
      try (Socket next = control.accept()) {
        next.setSoTimeout((int) SOON.toMillis());
        byte[] line = new LineReader(next.getInputStream(), ServiceJson.MAX_BYTES).next();
        assertThat(ServiceJson.message(line).instance()).isEqualTo(new ServerId("a"));
        next.getOutputStream().write(report);
        next.getOutputStream().write('\n');
        await().atMost(SOON).until(() -> a.report().isPresent());
      }
    }
  }

  @Test
  void anInvalidMessageEndsOnlyItsConnection() throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), monitor.port())) {
      socket.setSoTimeout((int) SOON.toMillis());
      socket.getOutputStream().write("hello\n".getBytes(StandardCharsets.UTF_8));
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
    try (ServiceReporter a = new ServiceReporter(loopback(monitor.port()), messages("a", 16))) {
      a.start();
      await().atMost(SOON).until(() -> a.report().isPresent());
    }
  }

  @Test
  void theListenerRefusesANonLoopbackAddress() {
    assertThatThrownBy(
            () ->
                new NodeMonitor(
                    "host-1", new InetSocketAddress("0.0.0.0", 0), zookeeper, Clock.systemUTC()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("loopback");
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static Supplier<Optional<ServiceMessage>> messages(String id, double inFlight) {
    return () ->
        Optional.of(
            new ServiceMessage(
                new ServerId(id),
                OperationalStatus.SERVING,
                Set.of(),
                Samples.of(id, 1, Samples.NOON, inFlight, 32, 0, 0),
                List.of(),
                null));
  }
}
