package io.sandrift.server.monitoring.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.server.monitoring.diagnosis.Observation.Disk;
import io.sandrift.server.monitoring.diagnosis.Observation.Link;
import io.sandrift.server.monitoring.diagnosis.Observation.Processor;
import io.sandrift.server.monitoring.diagnosis.Observation.Usage;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.Burst;
import io.sandrift.volume.catalog.Limits;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each test starts from a server that serves 1,000 commands a second, and changes only the relevant
 * figures.
 */
@Tag("S11")
class DiagnosisTest {

  private static final Usage ALONE = new Usage(1, Map.of(), 0);

  private int commands = 1000;
  private int depth = 4;
  private int inFlight;
  private double busy = 0.05;
  private double held;
  private double running = 0.05;
  private double waiting;
  private double storeComputing;
  private Usage disk = new Usage(0, Map.of(), 0);
  private Usage threadWork = ALONE;
  private Usage serverWork = ALONE;
  private Link link = new Link("b", 500, 0.0002, true, 0);
  private Observation.HostLink hostLink;
  private PlannerFacts planner = new PlannerFacts(List.of(), Optional.empty());

  @Test
  void aStarvedServerIsBlamedInsteadOfItsDiskAndLinks() {
    List<CauseShare> measured =
        List.of(
            new CauseShare(Cause.DISK, 0.5, "a", "", ""),
            new CauseShare(Cause.NETWORK, 0.25, "a and b", "", ""),
            new CauseShare(Cause.DISK, 0.25, "b", "", ""));

    assertThat(Diagnosis.blaming(Map.of("a", "server a is swapping"), measured))
        .extracting(each -> each.cause() + " " + each.subject() + " " + each.share())
        .containsExactly("processor a 0.75", "disk b 0.25");
  }

  @Test
  void writesThatQueueBehindOneSyncAreTheDisksFault() {
    commands = 40;
    busy = 16;
    disk = ALONE;

    assertMain(Cause.DISK, "a", 0.95);
  }

  @Test
  void aSlowDiskIsNamedThoughTheStoreSawNoWait() {
    commands = 40;
    busy = 16;
    DiskOrServer part = new DiskOrServer(new ServerId("b"), 1, "d1");
    planner =
        new PlannerFacts(
            List.of(new BalanceState.SlowPart(part, Standing.NORMAL, "", Instant.EPOCH, 1, 60)),
            Optional.empty());

    assertThat(main(Limits.NONE).summary()).contains("disk b:d1");
  }

  @Test
  void aTemporaryLimitNamesWhomItProtects() {
    held = 3.95;
    planner = new PlannerFacts(List.of(), Optional.of(new NeighbourLimit("db", 1000, "shop")));

    assertThat(main(Limits.NONE).summary()).contains("temporary limit of 1000 IOPS", "shop");
  }

  @Test
  void aLinkOnWhichCommandsWaitIsBlamedAndNotTheHost() {
    hostLink = new Observation.HostLink(3.95, 0.1, 2.5e6, true);

    assertMain(Cause.NETWORK, "a", 0.99);
    assertThat(main(Limits.NONE).summary()).contains("link between a and its hosts", "20 Mbit/s");
  }

  @Test
  void theVolumesOwnLimitIsBlamed() {
    held = 3.95;

    assertMain(Cause.LIMIT, "", 0.99);
  }

  @Test
  void aHostThatSendsOneCommandAtATimeIsBlamed() {
    depth = 1;
    running = 0.6;

    assertMain(Cause.HOST, "", 1);
  }

  @Test
  void aNeighbourOnTheSameThreadIsBlamed() {
    running = 1;
    threadWork = new Usage(1, Map.of("batch", 8.0, "web", 1.0), 0);

    assertMain(Cause.NEIGHBOUR, "batch", 0.8);
  }

  @Test
  void aNeighbourOnAnotherThreadIsNotBlamed() {
    serverWork = new Usage(1, Map.of("batch", 99.0), 0);

    assertMain(Cause.HOST, "", 0.95);
  }

  @Test
  void aNeighbourIsNotBlamedWhenTheHostSendsFewCommands() {
    commands = 8;
    busy = 0;
    running = 1;
    threadWork = new Usage(1, Map.of("batch", 99.0), 0);

    assertMain(Cause.HOST, "", 0.99);
  }

  @Test
  void aNeighbourOnTheSameDiskIsBlamed() {
    busy = 4;
    disk = new Usage(4, Map.of("batch", 36.0), 0);

    assertMain(Cause.NEIGHBOUR, "batch", 0.9);
  }

  @Test
  void aRebuildOnTheSameDiskIsBlamed() {
    busy = 4;
    disk = new Usage(4, Map.of(), 16);

    assertMain(Cause.REBUILD, "a", 0.8);
  }

  @Test
  void aRebuildThatFillsTheNetworkIsBlamed() {
    busy = 4;
    link = new Link("b", 500, 0.0085, true, 0.95);
    serverWork = new Usage(1, Map.of(), 9);

    assertMain(Cause.REBUILD, "a", 0.9);
  }

  @Test
  void aSlowDiskIsBlamed() {
    busy = 4;
    disk = new Usage(3, Map.of(), 0);

    assertMain(Cause.DISK, "a", 0.75);
  }

  @Test
  void partsThatWaitInParallelCountOnce() {
    busy = 4;
    disk = new Usage(16, Map.of(), 0);

    assertMain(Cause.DISK, "a", 1);
  }

  @Test
  void aHangingDiskIsBlamed() {
    commands = 0;
    inFlight = 4;

    assertMain(Cause.DISK, "", 1);
  }

  @Test
  void aSlowNetworkIsBlamed() {
    busy = 4;
    link = new Link("b", 500, 0.0065, true, 0);

    assertMain(Cause.NETWORK, "a and b", 0.75);
  }

  @Test
  void aServerThatDoesNotAnswerIsBlamed() {
    inFlight = 4;
    link = new Link("b", 0, 3, false, 0);

    assertMain(Cause.NETWORK, "a and b", 1);
  }

  @Test
  void aServerShortOfProcessorTimeIsBlamed() {
    running = 0.2;
    waiting = 0.8;

    assertMain(Cause.PROCESSOR, "a", 0.8);
  }

  @Test
  void aDiskIsNotBlamedWhenItsThreadsLackAProcessor() {
    busy = 32;
    disk = new Usage(30, Map.of(), 0);
    storeComputing = 7.5;
    running = 0.2;
    waiting = 0.8;

    assertMain(Cause.PROCESSOR, "a", 0.8);
  }

  @Test
  void nothingIsBlamedForAVolumeAtFullSpeed() {
    commands = 100_000;
    depth = 32;
    running = 0.9;

    assertMain(Cause.NONE, "", 0.9);
  }

  @Test
  void theHostIsBlamedForAnIdleVolume() {
    commands = 0;

    assertMain(Cause.HOST, "", 1);
  }

  @Test
  void theLimitThatBindsIsNamed() {
    held = 4;

    assertThat(main(new Limits(1000, 1 << 30, Burst.NONE, 0)).advice())
        .contains("db --max-iops 2000");
    assertThat(main(new Limits(9000, 4 << 20, Burst.NONE, 0)).advice())
        .contains("db --max-bandwidth 8MiB/s");
  }

  private void assertMain(Cause cause, String subject, double share) {
    CauseShare main = main(Limits.NONE);
    assertThat(main)
        .extracting(CauseShare::cause, CauseShare::subject)
        .containsExactly(cause, subject);
    assertThat(main.share()).isCloseTo(share, within(0.01));
  }

  private CauseShare main(Limits limits) {
    Observation seen =
        new Observation(
            "a",
            1,
            inFlight,
            new Traffic(commands, 4096.0 * commands, 0, busy, held, (double) depth * commands),
            new Disk(disk, 0.004, 8, storeComputing),
            List.of(link),
            new Processor(running, waiting, threadWork, 0.1),
            serverWork,
            hostLink,
            null,
            0,
            null);
    return Diagnosis.of("db", limits, planner, List.of(seen)).get(0);
  }
}
