package io.sandrift.acceptance.failures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.SideBySide;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.task.Worker;
import io.sandrift.server.settings.ServerSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One server whose ZooKeeper goes away. */
@Tag("S12")
@Tag("long")
@SideBySide
class WithoutZooKeeperIT {

  private static final int MIB = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path directory;

  private TestingServer zookeeper;
  private RestartableNode a;

  @BeforeEach
  void start() throws Exception {
    zookeeper = TestZooKeeper.start();
    a = new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
    a.with(ServerSettings.STORE_CAPACITY, "40MiB").start();
  }

  @AfterEach
  void stop() throws IOException {
    a.close();
    zookeeper.close();
  }

  @Test
  void anUnknownAttachmentIsNotToldThatItIsFenced() throws Exception {
    a.run("volume create db --size 1MiB");
    a.run("attachment create db first");
    String later = "iqn.2026-11.io.sandrift:attachment.0123456789abcdef.rw.later";
    zookeeper.stop();

    try (RawLogin login = RawLogin.begun(a.portal, "iqn.2026-11.io.sandrift:db", later)) {
      assertThat(login.status()).isEqualTo(LoginStatus.SERVICE_UNAVAILABLE);
    }
  }

  @Test
  void aLoginIsRefusedOnlyAfterTenSeconds() throws Exception {
    try (RawLogin login = beginLogin()) {
      zookeeper.stop();
      long began = System.nanoTime();

      assertThat(login.finish()).isEqualTo(LoginStatus.SERVICE_UNAVAILABLE);
      assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofSeconds(9));
    }
  }

  @Test
  void aLoginWaitsUntilZooKeeperIsBack() throws Exception {
    try (RawLogin login = beginLogin();
        Worker host = new Worker("host")) {
      zookeeper.stop();
      CompletableFuture<LoginStatus> status = host.submit(login::finish);
      await().during(Duration.ofSeconds(2)).atMost(TIMEOUT).until(() -> !status.isDone());
      zookeeper.restart();

      assertThat(status).succeedsWithin(TIMEOUT).isEqualTo(LoginStatus.SUCCESS);
    }
  }

  /** To a volume that is open. */
  private RawLogin beginLogin() throws Exception {
    a.run("volume create db --size 1MiB");
    a.volume("db").assertHolds(0, 0, MIB);
    return RawLogin.begun(a.portal, "iqn.2026-11.io.sandrift:db", "iqn.2026-11.com.example:host");
  }

  @Test
  void esxiIsNotToldThatATargetIsUnavailable() throws Exception {
    zookeeper.stop();

    assertThatThrownBy(
            () ->
                RawLogin.begun(
                        a.portal, "iqn.2026-11.io.sandrift:db", "iqn.1998-01.com.vmware:esx1")
                    .close())
        .isInstanceOf(IOException.class);
  }

  @Test
  void hostsAreServedWhileAMoveOffAFillingDiskWaits() throws Exception {
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      TestDisks.add(a, "a", "d1");
      a.run("balance set advise");
      a.run("volume create db --size 36MiB --partitions 4");
      try (BlockDevice db = initiator.open(DeviceUrl.parse(a.url("db")))) {
        writeFives(db, 0);
        TestDisks.add(a, "a", "d2");
        long empty = storedBytes(a, "d2");
        zookeeper.stop();
        writeAll(db);
        await().atMost(TIMEOUT).until(() -> storedBytes(a, "d2") > empty + MIB);

        // A write fails if it waits for ZooKeeper.
        await().during(Duration.ofSeconds(3)).atMost(TIMEOUT).untilAsserted(() -> writeAll(db));
      }
      zookeeper.restart();
      await()
          .atMost(TIMEOUT)
          .ignoreException(AssertionError.class)
          .until(() -> TestDisks.usedBytes(a, "a", "d1") < 30 * MIB);
      a.volume("db").assertHolds(5, 0, 36 * MIB);
    }
  }

  private static void writeAll(BlockDevice device) throws Exception {
    for (long offset = 0; offset < device.sizeBytes(); offset += MIB) {
      writeFives(device, offset);
    }
  }

  private static void writeFives(BlockDevice device, long offset) throws Exception {
    byte[] fives = new byte[MIB];
    Arrays.fill(fives, (byte) 5);
    device.writeAsync(offset, ByteBuffer.wrap(fives)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** The sum is the last line: du also complains of files that vanish. */
  private static long storedBytes(RestartableNode server, String disk) throws Exception {
    return Long.parseLong(
        Tool.run(TIMEOUT, "du", "-sB1", server.disks().resolve(disk).toString())
            .output()
            .lines()
            .reduce((first, second) -> second)
            .orElseThrow()
            .split("\\s")[0]);
  }
}
