package io.sandrift.acceptance.hosts;

import static io.sandrift.iscsi.pdu.TaskManagementRequest.ABORT_TASK;
import static io.sandrift.iscsi.pdu.TaskManagementRequest.LOGICAL_UNIT_RESET;
import static io.sandrift.iscsi.pdu.TaskManagementRequest.TARGET_WARM_RESET;
import static io.sandrift.iscsi.pdu.TaskManagementResponse.FUNCTION_COMPLETE;
import static io.sandrift.iscsi.pdu.TaskManagementResponse.TASK_DOES_NOT_EXIST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays what Windows, ESXi and XCP-ng send, by their manuals and published sources, against one
 * server with the default settings. No command here was recorded from a real host. No source
 * confirms the type of Windows' reservations, its offers of recovery level, connections and R2Ts,
 * or ESXi's of lengths and times.
 */
@Tag("S11")
@Tag("long")
class ReplayedHostsIT {
  private static final String GOOD = "00";
  private static final String CONFLICT = "18";
  private static final String WAS_RESET = "2900";
  private static final String READY = "00 00 00 00 00 00";
  private static final String WRITE = "2a 00 00 00 00 00 00 00 01 00";
  private static final byte[] NOTHING = {};
  private static final int MIB_BLOCKS = 2048;

  @TempDir private static Path directory;
  private static RestartableNode server;
  private static int volumes;
  private final List<RawLogin> sessions = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    server =
        RestartableNode.startAlone(
            directory, new SettingsReader().flag(ServerSettings.ACCESS_OPEN, "true"));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void disconnect() throws IOException {
    for (RawLogin session : sessions) {
      session.close();
    }
  }

  @Nested
  class Windows {
    private static final String OFFERS =
        "HeaderDigest=None,CRC32C DataDigest=None,CRC32C ErrorRecoveryLevel=2 InitialR2T=No ImmediateData=Yes MaxRecvDataSegmentLength=65536 MaxBurstLength=262144 FirstBurstLength=65536 MaxConnections=32 DataPDUInOrder=Yes DataSequenceInOrder=Yes DefaultTime2Wait=0 DefaultTime2Retain=60 MaxOutstandingR2T=16";

    private RawLogin host(String volume, int node) throws Exception {
      return login(volume, "iqn.1991-05.com.microsoft:node" + node, 0x4000_0137_0001L, OFFERS);
    }

    @Test
    void logsInAndScans() throws Exception {
      RawLogin host = host(create(""), 1);

      assertThat(host.answers()).contains("ErrorRecoveryLevel=0", "MaxConnections=1");
      scan(host, 0x80, 0x83, 0x8f, 0xb0, 0xb1, 0xb2);
      assertThat(host.read("1a 00 1c 00 c0 00", 192)).as("informational exceptions").isNotEmpty();
    }

    @Test
    void turnsTheCacheOffOnceAndNeverLooksAgain() throws Exception {
      String volume = create(" --cache-mode write-back");
      RawLogin host = host(volume, 1);
      assertThat(hasCache(host)).isTrue();
      byte[] list =
          ByteBuffer.allocate(32).putInt(8).putLong(512).put((byte) 8).put((byte) 18).array();
      assertThat(host.command("15 10 00 00 20 00", list)).isEqualTo(GOOD);

      assertThat(host(volume, 2).manage(LOGICAL_UNIT_RESET)).isEqualTo(FUNCTION_COMPLETE);
      assertThat(host.command(READY, NOTHING)).isEqualTo(WAS_RESET);
      assertThat(hasCache(host)).as("after a reset").isFalse();

      stop();
      start();
      assertThat(hasCache(host(volume, 1))).as("after a restart").isFalse();
    }

    @Test
    void continuesAfterALateAbort() throws Exception {
      assertThat(abortLate(host(create(""), 1))).isEqualTo(TASK_DOES_NOT_EXIST);
    }

    @Test
    void aClusterNodeTakesTheDiskOverAfterAReset() throws Exception {
      String volume = create("");
      RawLogin owner = host(volume, 1);
      RawLogin challenger = host(volume, 2);
      assertThat(reserveOut(owner, "06 00", 0, 1)).isEqualTo(GOOD);
      assertThat(reserveOut(owner, "01 05", 1, 0)).isEqualTo(GOOD);
      assertThat(owner.manage(LOGICAL_UNIT_RESET)).isEqualTo(FUNCTION_COMPLETE);
      awaitReady(challenger);
      ByteBuffer held = ByteBuffer.wrap(challenger.read("5e 01 00 00 00 00 00 00 18 00", 24));
      assertThat(held.getLong(8)).as("the holder, which a cluster's validation reads").isOne();
      assertThat(challenger.command(WRITE, filled(1))).isEqualTo(CONFLICT);

      assertThat(reserveOut(challenger, "06 00", 0, 2)).isEqualTo(GOOD);
      assertThat(reserveOut(challenger, "04 05", 2, 1)).isEqualTo(GOOD);

      awaitReady(owner);
      assertThat(owner.command(WRITE, filled(1))).isEqualTo(CONFLICT);
      assertThat(challenger.command(WRITE, filled(2))).isEqualTo(GOOD);
    }

    @Test
    void trimsWholeSlabsOfLargeBlocks() throws Exception {
      RawLogin host = host(create(" --block-size 4096"), 1);

      assertThat(granularity(host)).isEqualTo(256);
      trim(host, 4096, 256);
    }

    @Test
    void countsFreeSlabsIn32Bits() throws Exception {
      server.run("volume create vast --size 4TiB --stripe-unit 16MiB");
      RawLogin host = host("vast", 1);
      int slab = granularity(host);

      ByteBuffer runs = allocation(host);

      assertThat(runs.limit()).isGreaterThan(24);
      for (int at = 16; at < runs.limit(); at += 16) {
        assertThat(Integer.remainderUnsigned(runs.getInt(at), slab)).isZero();
      }
    }
  }

  @Nested
  class Esxi {
    private static final String OFFERS =
        "HeaderDigest=None DataDigest=None DefaultTime2Wait=2 DefaultTime2Retain=0 IFMarker=No OFMarker=No ErrorRecoveryLevel=0 InitialR2T=No ImmediateData=Yes MaxBurstLength=262144 FirstBurstLength=262144 MaxOutstandingR2T=1 MaxConnections=1 DataPDUInOrder=Yes DataSequenceInOrder=Yes MaxRecvDataSegmentLength=131072";
    private static final String TEST_AND_SET = "89 00 00 00 00 00 00 00 00 00 00 00 00 01 00 00";

    private RawLogin host(String volume, int node, int port) throws Exception {
      return login(volume, "iqn.1998-01.com.vmware:esx" + node, 0x0002_3d00_0000L + port, OFFERS);
    }

    @Test
    void findsOneDiskFromEachBoundPort() throws Exception {
      String volume = create("");
      RawLogin first = host(volume, 1, 1);
      RawLogin second = host(volume, 1, 3);

      scan(first, 0x80, 0x83, 0xb0, 0xb1, 0xb2);
      assertThat(page(second, 0x83)).isEqualTo(page(first, 0x83));
      assertThat(page(first, 0xb0).get(5)).as("blocks of ATS").isNotZero();
    }

    @Test
    void hasNoCacheOnAVolumeOfAnEarlierReleaseEither() throws Exception {
      assertThat(hasCache(host(create(""), 1, 1))).isFalse();
      assertThat(hasCache(host(create(" --cache-mode auto"), 1, 1))).isFalse();
    }

    @Test
    void losesALockThatAnotherHostHasTaken() throws Exception {
      String volume = create("");

      assertThat(host(volume, 1, 1).command(TEST_AND_SET, swap(0, 1))).isEqualTo(GOOD);
      assertThat(host(volume, 2, 1).command(TEST_AND_SET, swap(0, 2)))
          .as("miscompare")
          .isEqualTo("1d00");
    }

    @Test
    void hearsThatALateAbortIsComplete() throws Exception {
      assertThat(abortLate(host(create(""), 1, 1))).isEqualTo(FUNCTION_COMPLETE);
    }

    @Test
    void breaksAnotherHostsReservationByAReset() throws Exception {
      String volume = create("");
      RawLogin other = host(volume, 2, 1);
      assertThat(host(volume, 1, 1).command("16 00 00 00 00 00", NOTHING)).isEqualTo(GOOD);
      assertThat(other.command(WRITE, filled(1))).isEqualTo(CONFLICT);

      assertThat(other.manage(LOGICAL_UNIT_RESET)).isEqualTo(FUNCTION_COMPLETE);

      assertThat(other.command(READY, NOTHING)).isEqualTo(WAS_RESET);
      assertThat(other.command(WRITE, filled(1))).isEqualTo(GOOD);
    }

    @Test
    void reclaimsByMebibytesAlsoFromLargerUnits() throws Exception {
      RawLogin host = host(create(" --stripe-unit 4MiB"), 1, 1);
      assertThat(granularity(host)).isEqualTo(MIB_BLOCKS);
      assertThat(host.command(WRITE, filled(1))).isEqualTo(GOOD);

      unmap(host, MIB_BLOCKS);

      assertThat(host.read("28 00 00 00 00 00 00 00 01 00", 512)).isEqualTo(filled(0));
    }

    private static byte[] swap(int expected, int wanted) {
      return ByteBuffer.allocate(1024).put(filled(expected)).put(filled(wanted)).array();
    }
  }

  /** Linux's initiator under a name of the user's choice, and a disk process that never flushes. */
  @Nested
  class XcpNg {
    private static final String OFFERS =
        "HeaderDigest=None DataDigest=None DefaultTime2Wait=2 DefaultTime2Retain=0 IFMarker=No OFMarker=No ErrorRecoveryLevel=0 InitialR2T=No ImmediateData=Yes MaxBurstLength=16776192 FirstBurstLength=262144 MaxOutstandingR2T=1 MaxConnections=1 DataPDUInOrder=Yes DataSequenceInOrder=Yes MaxRecvDataSegmentLength=262144";

    private RawLogin host(String volume, int node) throws Exception {
      return login(volume, "iqn.2026-11.com.example:xen" + node, 0x0002_3d00_0001L, OFFERS);
    }

    @Test
    void aPoolFindsOneScsiIdAndSharesTheDiskWithoutReservations() throws Exception {
      String volume = create("");
      RawLogin master = host(volume, 1);
      RawLogin member = host(volume, 2);

      scan(master, 0x80, 0x83, 0xb0, 0xb1, 0xb2);
      assertThat(page(member, 0x83)).isEqualTo(page(master, 0x83));
      assertThat(master.command(WRITE, filled(7))).isEqualTo(GOOD);
      assertThat(member.read("28 00 00 00 00 00 00 00 01 00", 512)).isEqualTo(filled(7));
      assertThat(member.command(WRITE, filled(8))).isEqualTo(GOOD);
    }

    @Test
    void hasNoCacheOnANewVolumeOrClone() throws Exception {
      server.run("volume create cloned --from " + create(" --cache-mode auto"));

      assertThat(hasCache(host(create(""), 1))).isFalse();
      assertThat(hasCache(host("cloned", 1))).isFalse();
    }

    @Test
    void escalatesFromAnAbortToResetsAndStillHasNoCache() throws Exception {
      RawLogin host = host(create(""), 1);

      assertThat(abortLate(host)).isEqualTo(TASK_DOES_NOT_EXIST);
      assertThat(host.manage(LOGICAL_UNIT_RESET)).isEqualTo(FUNCTION_COMPLETE);
      assertThat(host.manage(TARGET_WARM_RESET)).isEqualTo(FUNCTION_COMPLETE);

      awaitReady(host);
      assertThat(hasCache(host)).isFalse();
    }

    @Test
    void discardsFreeSpace() throws Exception {
      trim(host(create(""), 1), 512, MIB_BLOCKS);
    }
  }

  private static String create(String options) {
    String name = "lun" + ++volumes;
    server.run("volume create " + name + " --size 16MiB --partitions 1" + options);
    return name;
  }

  private RawLogin login(String volume, String name, long isid, String offers) throws Exception {
    RawLogin host =
        RawLogin.offering(server.portal, VolumeName.TARGET_PREFIX + volume, name, isid, offers);
    sessions.add(host);
    assertThat(host.status()).isEqualTo(LoginStatus.SUCCESS);
    awaitReady(host);
    return host;
  }

  /** All three repeat a command after a unit attention, and after BUSY. */
  private static void awaitReady(RawLogin host) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> host.command(READY, NOTHING).equals(GOOD));
  }

  private static void scan(RawLogin host, int... pages) throws IOException {
    assertThat(ByteBuffer.wrap(host.read("a0 00 00 00 00 00 00 00 00 10 00 00", 16)).getInt())
        .as("one LUN")
        .isEqualTo(8);
    assertThat(host.read("12 00 00 00 24 00", 36)).hasSize(36).startsWith(0);
    byte[] listed = page(host, 0).array();
    for (int code : pages) {
      assertThat(Arrays.copyOfRange(listed, 4, listed.length)).contains((byte) code);
      assertThat(page(host, code).get(1)).isEqualTo((byte) code);
    }
    ByteBuffer capacity =
        ByteBuffer.wrap(host.read("9e 10 00 00 00 00 00 00 00 00 00 00 00 20 00 00", 32));
    assertThat(capacity.getLong(0)).isEqualTo(16L * MIB_BLOCKS - 1);
    assertThat(capacity.get(14) & 0x80).as("thin").isNotZero();
    assertThat(host.read("1a 00 3f 00 c0 00", 192)[2] & 0x80).as("write-protected").isZero();
  }

  private static ByteBuffer page(RawLogin host, int code) throws IOException {
    return ByteBuffer.wrap(host.read("12 01 %02x 00 ff 00".formatted(code), 255));
  }

  private static int granularity(RawLogin host) throws IOException {
    return page(host, 0xb0).getInt(28);
  }

  private static boolean hasCache(RawLogin host) throws IOException {
    return (host.read("1a 08 08 00 c0 00", 192)[6] & 0x04) != 0;
  }

  /** Aborts a write whose answer has crossed the abort. The session must keep working. */
  private static int abortLate(RawLogin host) throws IOException {
    assertThat(host.command(WRITE, filled(1))).isEqualTo(GOOD);
    int response = host.manage(ABORT_TASK);
    assertThat(host.command(WRITE, filled(2))).isEqualTo(GOOD);
    return response;
  }

  private static String reserveOut(RawLogin host, String actionAndType, long key, long other)
      throws IOException {
    return host.command("5f " + actionAndType + " 00 00 00 00 00 18 00", RawLogin.keys(key, other));
  }

  private static void trim(RawLogin host, int blockBytes, int blocks) throws IOException {
    assertThat(host.command(WRITE, Arrays.copyOf(filled(1), blockBytes))).isEqualTo(GOOD);
    assertThat(allocation(host).get(20)).as("mapped").isZero();
    unmap(host, blocks);
    assertThat(allocation(host).get(20)).as("deallocated").isOne();
  }

  private static void unmap(RawLogin host, int blocks) throws IOException {
    byte[] list =
        ByteBuffer.allocate(24).put(HexFormat.of().parseHex("00160010")).putInt(16, blocks).array();
    assertThat(host.command("42 00 00 00 00 00 00 00 18 00", list)).isEqualTo(GOOD);
  }

  private static ByteBuffer allocation(RawLogin host) throws IOException {
    return ByteBuffer.wrap(host.read("9e 12 00 00 00 00 00 00 00 00 00 00 10 00 00 00", 4096));
  }

  private static byte[] filled(int value) {
    byte[] block = new byte[512];
    Arrays.fill(block, (byte) value);
    return block;
  }
}
