package io.sandrift.server.monitoring.notify.policy;

import static io.sandrift.server.monitoring.alert.AlertType.COPIES_MISSING;
import static io.sandrift.server.monitoring.alert.AlertType.DISK_FAILED;
import static io.sandrift.server.monitoring.alert.AlertType.SERVER_DOWN;
import static io.sandrift.server.monitoring.alert.AlertType.STORE_FILLING;
import static io.sandrift.server.monitoring.alert.AlertType.STORE_FULL;
import static io.sandrift.server.monitoring.alert.AlertType.VOLUME_UNREACHABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NotifierTest {
  private final SimulatedCluster cluster = new SimulatedCluster(1);

  @Test
  void anAlertIsOneMessageWhenItOpensAndOneWhenItEnds() throws Exception {
    cluster.open(STORE_FULL, "b");
    cluster.run(600);
    cluster.end(STORE_FULL);
    cluster.run(600);

    assertThat(cluster.messages()).containsExactly("+StoreFull/b", "-StoreFull/b");
  }

  @Test
  void serversExchangeNothingWhileNothingIsDue() throws Exception {
    cluster.open(STORE_FULL, "b");
    cluster.run(60);
    cluster.shares = 0;

    cluster.run(600);

    assertThat(cluster.shares).isZero();
  }

  @Test
  void aDeadServerIsOneMessageAndItsReturnAnother() throws Exception {
    cluster.server("a").isUp = false;
    cluster.absent.add("a");
    cluster.open(SERVER_DOWN, "a");
    cluster.run(14);
    cluster.open(VOLUME_UNREACHABLE, "");
    cluster.run(20);
    cluster.open(COPIES_MISSING, "");
    cluster.run(3600);

    cluster.server("a").restart();
    cluster.absent.clear();
    cluster.end(SERVER_DOWN);
    cluster.run(36);
    cluster.end(VOLUME_UNREACHABLE);
    cluster.run(300);
    cluster.end(COPIES_MISSING);
    cluster.run(3600);

    assertThat(cluster.messages())
        .containsExactly("+ServerDown/a +VolumeUnreachable/", "-ServerDown/a -VolumeUnreachable/");
  }

  @Test
  void copiesThatStayMissingAfterAServersReturnAreTold() throws Exception {
    cluster.open(SERVER_DOWN, "c");
    cluster.open(COPIES_MISSING, "");
    cluster.run(60);
    cluster.end(SERVER_DOWN);
    cluster.run(1200);

    assertThat(cluster.messages())
        .containsExactly("+ServerDown/c", "-ServerDown/c", "+CopiesMissing/");
  }

  @Test
  void theAlertsOfAnAbsentServerAreNotTakenForEnded() throws Exception {
    cluster.open(DISK_FAILED, "c");
    cluster.run(60);
    cluster.absent.add("c");
    cluster.run(600);

    assertThat(cluster.messages()).containsExactly("+DiskFailed/c");
  }

  @Test
  void theAlertsOfAServerInMaintenanceAreToldAfterwards() {
    cluster.inMaintenance.add("c");
    cluster.open(DISK_FAILED, "c");
    cluster.run(600);
    assertThat(cluster.messages()).isEmpty();

    cluster.inMaintenance.clear();
    cluster.run(60);

    assertThat(cluster.messages()).containsExactly("+DiskFailed/c");
  }

  @Test
  void anotherServerSendsWhatADeadSenderHadQueued() throws Exception {
    cluster.server("a").diesBeforeDelivery = true;
    cluster.open(STORE_FULL, "b");
    cluster.run(60);

    assertThat(cluster.messages()).containsExactly("+StoreFull/b");
    assertThat(cluster.received.get(0).from().value()).isEqualTo("b");
  }

  @Test
  void aSenderThatDiesRightAfterADeliveryCausesARepetitionWithTheSameId() throws Exception {
    cluster.server("a").diesAfterDelivery = true;
    cluster.open(STORE_FULL, "b");
    cluster.run(600);

    assertThat(cluster.received).hasSize(2);
    assertThat(cluster.received.get(1).message()).isEqualTo(cluster.received.get(0).message());
  }

  @Test
  void aServerThatWakesLeavesADeliveryInFlightAlone() throws Exception {
    SimulatedCluster.Server first = cluster.server("a");
    first.isUp = false;
    cluster.server("b").duringDelivery =
        () -> {
          first.isUp = true;
          first.round();
          first.round();
        };
    cluster.open(STORE_FULL, "b");
    cluster.run(600);

    assertThat(cluster.messages()).containsExactly("+StoreFull/b");
  }

  @Test
  void theNextServerTriesWhenOneHasNoWayToTheChannel() throws Exception {
    cluster.server("a").reachesChannel = false;
    cluster.open(STORE_FULL, "b");
    cluster.run(60);

    assertThat(cluster.messages()).containsExactly("+StoreFull/b");
  }

  @Test
  void messagesWaitInOrderWhileTheChannelIsDown() throws Exception {
    cluster.servers.forEach(server -> server.reachesChannel = false);
    cluster.open(STORE_FULL, "b");
    cluster.run(600);
    cluster.end(STORE_FULL);
    cluster.run(3600);

    cluster.servers.forEach(server -> server.reachesChannel = true);
    cluster.run(140);

    assertThat(cluster.messages()).containsExactly("+StoreFull/b", "-StoreFull/b");
  }

  @Test
  void aChannelThatIsDownKeepsOnlyTheNewestMessages() throws Exception {
    cluster.servers.forEach(server -> server.reachesChannel = false);
    for (int i = 0; i < Outbox.MAX_MESSAGES; i++) {
      cluster.open(STORE_FULL, "b");
      cluster.run(30);
      cluster.end(STORE_FULL);
      cluster.run(30);
    }

    cluster.servers.forEach(server -> server.reachesChannel = true);
    cluster.run(600);

    assertThat(cluster.messages()).hasSize(Outbox.MAX_MESSAGES).endsWith("-StoreFull/b");
  }

  @Test
  void anAlertThatIsRefusedForGoodHoldsNoOtherBack() {
    cluster.isRefused = alert -> alert.is(STORE_FILLING);
    cluster.open(STORE_FILLING, "a");
    cluster.open(STORE_FULL, "b");
    cluster.run(600);
    cluster.open(DISK_FAILED, "c");
    cluster.run(40);
    assertThat(cluster.messages()).containsExactly("+StoreFull/b", "+DiskFailed/c");
  }

  @Test
  void anAlertWhoseTextIsRefusedArrivesWithoutIt() {
    cluster.isRefused = alert -> alert.summary().equals("trouble");
    cluster.open(STORE_FULL, "b");
    cluster.run(120);
    assertThat(cluster.messages()).containsExactly("+StoreFull/b");
  }

  @Test
  @Tag("long")
  void aReceiverThatRefusesEverythingIsNotFlooded() {
    AtomicInteger attempts = new AtomicInteger();
    cluster.isRefused = alert -> attempts.incrementAndGet() > 0;
    for (int i = 0; i < 60; i++) {
      cluster.open(STORE_FULL, "s" + i);
    }
    cluster.run(600);
    assertThat(attempts).hasValueBetween(2, 12);
  }

  @Test
  void anAlertKeepsItsTextThroughAPassingRefusal() {
    cluster.isRefused = alert -> true;
    cluster.open(STORE_FULL, "b");
    cluster.run(600);
    cluster.isRefused = alert -> false;
    cluster.run(600);
    assertThat(cluster.received.get(0).message().opened().get(0).summary()).isEqualTo("trouble");
  }

  @Test
  void anAlertStaysToldWhenItsReminderIsDropped() {
    AlertChanges reminder = new AlertChanges(List.of(cluster.alert(STORE_FULL, "b")), List.of());
    long day = Outbox.MESSAGES_KEPT.toMillis();
    long at = cluster.now.toEpochMilli() + day;
    Outbox later =
        Outbox.EMPTY.withMessage("hook", reminder, at).merged(Outbox.EMPTY, at + 2 * day);
    assertThat(later.told().values()).singleElement().matches(Outbox.ReportedAlert::open);
  }

  @Test
  void aRefusedOpeningDoesNotArriveAfterItsEnd() {
    cluster.isRefused = alert -> true;
    cluster.open(STORE_FULL, "b");
    cluster.run(600);
    cluster.end(STORE_FULL);
    cluster.run(60);
    cluster.isRefused = alert -> false;
    cluster.run(600);
    assertThat(cluster.messages()).containsExactly("-StoreFull/b");
  }

  @Test
  void anAlertOutlastsALongOutageOfTheChannel() {
    cluster.servers.forEach(server -> server.reachesChannel = false);
    cluster.open(STORE_FILLING, "b");
    runDays(3);
    cluster.servers.forEach(server -> server.reachesChannel = true);
    cluster.run(600);
    assertThat(cluster.messages()).containsExactly("+StoreFilling/b");
  }

  @Test
  void onlyCriticalAlertsAreRepeatedDaily() {
    cluster.open(STORE_FILLING, "b");
    cluster.open(STORE_FULL, "c");
    runDays(2);
    assertThat(cluster.messages())
        .containsExactly("+StoreFilling/b +StoreFull/c", "+StoreFull/c", "+StoreFull/c");
  }

  private void runDays(int days) {
    for (int hour = 0; hour <= 24 * days; hour++) {
      cluster.run(60);
      cluster.now = cluster.now.plusSeconds(3600);
    }
  }

  @Test
  void aRestartOfAllServersRepeatsNothing() throws Exception {
    cluster.open(STORE_FULL, "b");
    cluster.run(60);

    cluster.servers.forEach(SimulatedCluster.Server::restart);
    cluster.run(600);

    assertThat(cluster.messages()).containsExactly("+StoreFull/b");
  }

  @Test
  void zooKeeperAndTheServerThatDiedWithItAreOneMessage() throws Exception {
    cluster.server("a").isUp = false;
    setZooKeeperAway(cluster, true);
    cluster.run(600);
    cluster.server("a").restart();
    setZooKeeperAway(cluster, false);
    cluster.run(600);

    assertThat(cluster.messages())
        .containsExactly("+ServerDown/a +ZooKeeperAway/", "-ServerDown/a -ZooKeeperAway/");
  }

  @Test
  void aDiskThatFailsWhileZooKeeperIsAwayIsToldOnce() throws Exception {
    setZooKeeperAway(cluster, true);
    cluster.run(60);
    cluster.server("c").unrecorded.add(cluster.alert(DISK_FAILED, "c"));
    cluster.run(60);
    assertThat(cluster.messages()).containsExactly("+ZooKeeperAway/", "+DiskFailed/c");

    setZooKeeperAway(cluster, false);
    cluster.run(10);
    cluster.server("c").unrecorded.clear();
    cluster.open(DISK_FAILED, "c");
    cluster.run(600);

    assertThat(cluster.messages()).hasSize(3).endsWith("-ZooKeeperAway/");
  }

  @Test
  void aShortInterruptionOfZooKeeperIsNoMessage() throws Exception {
    setZooKeeperAway(cluster, true);
    cluster.run(6);
    setZooKeeperAway(cluster, false);
    cluster.run(600);

    assertThat(cluster.messages()).isEmpty();
  }

  @Test
  void aServerThatAloneHasLostZooKeeperLeavesTheSendingToTheOthers() throws Exception {
    cluster.server("a").awaySince = cluster.now;
    cluster.open(STORE_FULL, "b");
    cluster.run(600);

    assertThat(cluster.messages()).containsExactly("+StoreFull/b");
  }

  @Test
  void whatBothSidesOfASplitHaveToldEndsAfterwards() throws Exception {
    SimulatedCluster.Server alone = cluster.server("c");
    alone.isCut = true;
    alone.awaySince = cluster.now;
    cluster.run(120);
    assertThat(cluster.messages()).containsExactly("+ServerDown/a +ServerDown/b +ZooKeeperAway/");

    alone.isCut = false;
    alone.awaySince = null;
    cluster.run(600);

    assertThat(cluster.messages())
        .hasSize(2)
        .endsWith("-ServerDown/a -ServerDown/b -ZooKeeperAway/");
  }

  @Test
  void anAlertThatOutlastsItsSilenceIsToldAtTheEnd() throws Exception {
    cluster.silences.add(new Silence("1", "", "b", "", cluster.now.plusSeconds(600), "", "ann"));
    cluster.open(STORE_FULL, "b");
    cluster.open(STORE_FULL, "c");
    cluster.run(590);
    assertThat(cluster.messages()).containsExactly("+StoreFull/c");

    cluster.run(60);

    assertThat(cluster.messages()).containsExactly("+StoreFull/c", "+StoreFull/b");
  }

  @Test
  void aSilenceOfOneVolumeDoesNotHideAnother() throws Exception {
    cluster.silences.add(new Silence("1", "", "", "db", cluster.now.plusSeconds(600), "", "ann"));
    cluster.recorded.add(new Alert("WritesWaiting", "critical", "", "", List.of("db"), 0, 0));
    cluster.recorded.add(
        new Alert("VolumeUnreachable", "critical", "", "", List.of("db", "web"), 0, 0));
    cluster.run(60);

    assertThat(cluster.messages()).containsExactly("+VolumeUnreachable/");
  }

  @Test
  void aChannelForCriticalAlertsGetsNoWarning() throws Exception {
    cluster.channels.set(0, SimulatedCluster.channel(Channel.Kind.WEBHOOK, true));
    cluster.open(STORE_FILLING, "b");
    cluster.open(STORE_FULL, "c");
    cluster.run(60);

    assertThat(cluster.messages()).containsExactly("+StoreFull/c");
  }

  @Test
  void oneServerSendsTheHeartbeatsAndAnotherContinuesWhenItDies() throws Exception {
    cluster.channels.set(0, SimulatedCluster.channel(Channel.Kind.HEARTBEAT, false));
    cluster.open(STORE_FULL, "c");
    cluster.run(600);
    assertThat(cluster.heartbeats).isEqualTo(10);

    cluster.server("a").isUp = false;
    cluster.absent.add("a");
    cluster.run(600);

    assertThat(cluster.heartbeats).isBetween(19, 20);
    assertThat(cluster.messages()).isEmpty();
  }

  @Test
  void openingsAndEndsAlternateWhateverHappensToTheServers() throws Exception {
    Seeds.each(
        30,
        seed -> {
          SimulatedCluster random = troubled(seed);
          Map<String, Integer> open = new HashMap<>();
          for (SimulatedCluster.Received each : random.received) {
            each.message().opened().forEach(alert -> open.merge(alert.key(), 1, Integer::sum));
            each.message().ended().forEach(alert -> open.merge(alert.key(), -1, Integer::sum));
            assertThat(open.values()).as("seed %d: %s", seed, random.messages()).isSubsetOf(0, 1);
          }
          open.values().removeIf(count -> count == 0);
          assertThat(open)
              .as("seed %d: %s", seed, random.messages())
              .containsOnlyKeys("DiskFailed/a");
        });
  }

  /** Servers hang, restart and lose the channel, one at a time, while ZooKeeper comes and goes. */
  private static SimulatedCluster troubled(long seed) {
    SimulatedCluster cluster = new SimulatedCluster(seed);
    Random random = new Random(seed);
    for (int step = 0; step < 40; step++) {
      SimulatedCluster.Server server = cluster.servers.get(random.nextInt(3));
      switch (random.nextInt(5)) {
        case 0 -> cluster.open(STORE_FULL, server.id.value());
        case 1 -> cluster.end(STORE_FULL);
        case 2 -> setZooKeeperAway(cluster, random.nextBoolean());
        case 3 -> server.reachesChannel = !server.reachesChannel;
        default -> {
          server.isUp = false;
          cluster.run(random.nextInt(90));
          server.isUp = true;
          if (server.awaySince == null && random.nextBoolean()) {
            server.restart();
          }
        }
      }
      cluster.run(2 + random.nextInt(40));
    }
    cluster.end(STORE_FULL);
    cluster.open(DISK_FAILED, "a");
    setZooKeeperAway(cluster, false);
    cluster.servers.forEach(server -> server.reachesChannel = true);
    cluster.run(600);
    return cluster;
  }

  private static void setZooKeeperAway(SimulatedCluster cluster, boolean isAway) {
    cluster.servers.forEach(server -> server.awaySince = isAway ? cluster.now : null);
  }

  @Test
  void aSecondVolumesFailedBackupIsAnotherMessage() {
    openInTurn(AlertType.BACKUP_FAILED, List.of("db"), List.of("db", "log"), List.of("log"));

    assertThat(cluster.messages())
        .containsExactly("+BackupFailed/", "+BackupFailed/", "-BackupFailed/");
  }

  @Test
  void aSecondExpiringTokenIsAnotherMessage() {
    for (String summary : List.of("ann", "pve. bob. ann", "pve. ann", "pve. an...", "ann")) {
      cluster.end(AlertType.TOKEN_EXPIRING);
      cluster.recorded.add(cluster.alert(AlertType.TOKEN_EXPIRING, "").withSummary(summary));
      cluster.run(120);
    }

    assertThat(cluster.messages()).containsExactly("+TokenExpiring/", "+TokenExpiring/");
  }

  @Test
  void aSilencedVolumeJoinsABackupAlertWithoutAMessage() {
    cluster.silences.add(new Silence("1", "", "", "log", cluster.now.plusSeconds(3600), "", ""));
    openInTurn(AlertType.BACKUP_FAILED, List.of("db"), List.of("db", "log"));

    assertThat(cluster.messages()).containsExactly("+BackupFailed/", "-BackupFailed/");
  }

  @Test
  void moreUnreachableVolumesAreNoFurtherMessage() {
    openInTurn(VOLUME_UNREACHABLE, List.of("db"), List.of("db", "log"));

    assertThat(cluster.messages()).containsExactly("+VolumeUnreachable/", "-VolumeUnreachable/");
  }

  @SafeVarargs
  private void openInTurn(AlertType type, List<String>... volumes) {
    long since = cluster.now.toEpochMilli();
    for (List<String> named : volumes) {
      cluster.recorded.add(
          new Alert(type.toString(), "warning", "", "trouble", named, since, since));
      cluster.run(120);
      cluster.end(type);
    }
    cluster.run(120);
  }
}
