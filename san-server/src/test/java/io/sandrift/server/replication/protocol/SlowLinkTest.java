package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which replica falls out of sync when a primary and a secondary cannot reach each other in time.
 */
@Tag("S12")
class SlowLinkTest {

  static void aPrimaryBehindASlowLinkDies(OnePartitionFixture scene) {
    scene.world.listsServers = true;
    scene.pass(1000);
    scene.a.linkDelay = 600 * SimulatedWorld.MILLI;
    scene.pass(4000);
    scene.a.kill();
    scene.requireLead(scene.b);
  }

  @ParameterizedTest
  @CsvSource({
    "3, 2, 550",
    "3, 2, 900",
    "3, 2, 3000",
    "3, 3, 550",
    "3, 3, 900",
    "4, 2, 700",
    "4, 3, 700",
    "7, 2, 700"
  })
  void aPrimaryBehindASlowLinkHandsOverAndDropsNobody(int servers, int copies, int millis) {
    OnePartitionFixture scene = scene(servers, copies);
    List<ServerId> healthy = scene.entry().inSync().subList(1, copies);

    scene.a.linkDelay = millis * SimulatedWorld.MILLI;

    keepsInSync(scene, healthy);
    assertThat(scene.entry().primary()).isEqualTo(scene.b.id);
  }

  @ParameterizedTest
  @Tag("D7")
  @CsvSource({"2, 1400", "3, 2100"})
  void aLaggingPrimaryBehindASlowLinkHandsOverToo(int stretch, int millis) {
    OnePartitionFixture scene = scene(3, 2);
    scene.a.stretch = stretch;

    scene.a.linkDelay = millis * SimulatedWorld.MILLI;

    keepsInSync(scene, List.of(scene.b.id));
    assertThat(scene.entry().primary()).isEqualTo(scene.b.id);
  }

  @Test
  @Tag("D7")
  void aLaggingSecondaryDoesNotWaitForAPrimaryThatHasRestarted() {
    OnePartitionFixture scene = scene(3, 2);
    scene.b.stretch = 10;
    scene.world.ignoresChangesOf = scene.a;

    scene.a.kill();
    scene.a.start();
    scene.pass(5000);

    assertThat(scene.entry().primary()).isEqualTo(scene.b.id);
  }

  @Test
  @Tag("D7")
  void aStarvedSecondaryWhoseGrantsComeVeryLateKeepsItsCopy() {
    OnePartitionFixture scene = scene(3, 2);
    scene.b.stretch = 10;

    for (int seconds = 1; seconds <= 7; seconds++) {
      scene.b.linkDelay = seconds * SimulatedWorld.SECOND;
      scene.pass(3000);
    }

    keepsInSync(scene, List.of(scene.a.id, scene.b.id));
  }

  @Test
  @Tag("D7")
  void aStarvedThirdServerIsNoReasonToGiveTheLeadToAHungSecondary() {
    OnePartitionFixture scene = scene(3, 2);
    SimulatedServer third = scene.world.servers().get(2);
    third.stretch = 10;
    third.linkDelay = 2 * SimulatedWorld.SECOND;
    scene.pass(8000);

    scene.b.pause();
    scene.pass(2600);
    scene.b.resume();

    keepsInSync(scene, List.of(scene.a.id));
  }

  @Test
  @Tag("D7")
  void aRestartedPrimaryLetsALaggingSecondaryFinishItsTakeover() {
    OnePartitionFixture scene = scene(3, 2);
    scene.writeAtAllBut(scene.b);
    scene.b.stretch = 10;
    scene.world.ignoresChangesOf = scene.b;

    scene.a.kill();
    scene.a.start();
    scene.pass(1000);
    long epoch = scene.entry().epoch();
    scene.pass(5000);

    assertThat(scene.entry().epoch()).isEqualTo(epoch);
  }

  @Test
  @Tag("D7")
  void aPrimaryThatResumesAfterARestartLetsALaggingSecondaryFinishItsTakeover() {
    OnePartitionFixture scene = withATakeoverThatRefusesAResumedPrimary();
    long epoch = scene.entry().epoch();

    scene.pass(10_000);

    assertThat(scene.entry().epoch()).isEqualTo(epoch);
  }

  @Test
  @Tag("D7")
  void aResumedPrimaryDoesNotWaitForEverForThatTakeover() {
    OnePartitionFixture scene = withATakeoverThatRefusesAResumedPrimary();
    long epoch = scene.entry().epoch();

    scene.pass(30_000);

    assertThat(scene.entry().epoch()).isGreaterThan(epoch);
    assertThat(scene.leading(scene.a)).isNotNull();
  }

  /** The secondary knows the resumed entry, and begins to take over before the link opens. */
  private static OnePartitionFixture withATakeoverThatRefusesAResumedPrimary() {
    OnePartitionFixture scene = scene(2, 2);
    scene.pass(10_000); // until the resync marks are cleared
    scene.world.ignoresChangesOf = scene.b;
    scene.a.kill();
    scene.a.linkDelay = 2500 * SimulatedWorld.MILLI;
    scene.a.start();
    scene.pass(50);
    scene.replica(scene.a).resume();
    scene.pass(200);
    scene.tellEntry(scene.b);
    scene.await(scene.replica(scene.b)::isTakingOver);
    scene.a.linkDelay = 0;
    scene.b.stretch = 10;
    return scene;
  }

  @Test
  @Tag("D7")
  void aRestartedPrimaryDoesNotWaitForALaggingSecondaryThatHasRestartedToo() {
    OnePartitionFixture scene = scene(3, 2);
    scene.writeAtAllBut(scene.b);
    scene.b.stretch = 10;

    List.of(scene.a, scene.b).forEach(SimulatedServer::kill);
    List.of(scene.a, scene.b).forEach(SimulatedServer::start);
    scene.pass(4000);

    assertThat(scene.leading(scene.a)).isNotNull();
  }

  @Test
  void aLostReleaseIsSentAgain() {
    OnePartitionFixture scene = scene(3, 2);
    AtomicBoolean isLost = new AtomicBoolean();
    scene.world.swallows =
        (to, message) -> message instanceof Message.Release && !isLost.getAndSet(true);

    scene.a.linkDelay = 700 * SimulatedWorld.MILLI;

    keepsInSync(scene, List.of(scene.b.id));
    assertThat(isLost).isTrue();
    assertThat(scene.entry().primary()).isEqualTo(scene.b.id);
  }

  @ParameterizedTest
  @ValueSource(ints = {600, 1500, 3000})
  void aSecondaryBehindASlowLinkDropsNobody(int millis) {
    OnePartitionFixture scene = scene(3, 2);

    scene.b.linkDelay = millis * SimulatedWorld.MILLI;

    keepsInSync(scene, List.of(scene.a.id));
  }

  @Test
  void aServerBehindASlowLinkThatIsHandedTheLeadKeepsTheThirdCopy() {
    OnePartitionFixture scene = scene(3, 3);
    scene.b.linkDelay = 250 * SimulatedWorld.MILLI;
    scene.pass(2000);

    scene.leading(scene.a).handOver(scene.b.id);

    keepsInSync(scene, scene.entry().replicas());
    assertThat(scene.entry().primary()).isEqualTo(scene.b.id);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aServerThatIsCutOffLetsTheOthersGoFirst(int number) {
    OnePartitionFixture scene = scene(3, 2);
    SimulatedServer cutOff = scene.world.servers().get(number);

    scene.world.servers().forEach(other -> cutOff.isCutFrom.add(other.id));

    keepsInSync(scene, List.of(scene.world.servers().get(1 - number).id));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aPrimaryWhoseWritesAreDroppedLosesTheLeadOnceItYields(int copies) {
    OnePartitionFixture scene = scene(3, copies);
    List<ServerId> healthy = scene.entry().inSync().subList(1, copies);
    scene.writeAtAllBut(scene.b);

    scene.world.servers().forEach(other -> scene.a.yieldedTo.add(other.id));

    keepsInSync(scene, healthy);
    scene.read(scene.b);
  }

  @Test
  void oneServerContinuesIfAllLinksAreSlow() {
    OnePartitionFixture scene = scene(3, 2);

    scene.world.servers().forEach(server -> server.linkDelay = 400 * SimulatedWorld.MILLI);

    assertThat(millisUntilOneLeadsAlone(scene)).isLessThan(3500);
  }

  @ParameterizedTest
  @CsvSource({"2, true", "2, false", "3, true", "3, false", "4, true", "4, false"})
  void aDeadOrHungSecondaryIsDroppedWhenItsLeaseEnds(int servers, boolean isDead) {
    OnePartitionFixture scene = scene(servers, 2);

    if (isDead) {
      scene.b.kill();
    } else {
      scene.b.pause();
    }

    assertThat(millisUntilOneLeadsAlone(scene)).isLessThan(1300);
  }

  @Test
  void aPauseOfThePrimaryDoesNotDelayTheNextDrop() {
    OnePartitionFixture scene = scene(3, 2);
    scene.world.swallows =
        (to, message) -> {
          if (to == scene.b) {
            scene.a.pause();
          }
          return false;
        };
    scene.await(scene.a::isPaused);
    scene.world.swallows = (to, message) -> false;
    scene.pass(600);
    scene.a.resume();
    scene.pass(100);

    scene.b.pause();

    assertThat(millisUntilOneLeadsAlone(scene)).isLessThan(1300);
  }

  @Test
  void theLastOfThreeServersContinuesAlone() {
    OnePartitionFixture scene = scene(3, 3);

    scene.world.servers().stream().skip(1).forEach(SimulatedServer::pause);

    assertThat(millisUntilOneLeadsAlone(scene)).isLessThan(4000);
  }

  @Test
  void aMemberWhoseDiskHangsIsNotGivenTheLead() {
    OnePartitionFixture scene = scene(3, 2);
    scene.a.linkDelay = 250 * SimulatedWorld.MILLI;
    scene.pass(2000);

    scene.disk(scene.b).isStuck = true;

    assertThat(millisUntilOneLeadsAlone(scene)).isLessThan(2000);
    assertThat(scene.entry().primary()).isEqualTo(scene.a.id);
  }

  /** The first servers have the copies. */
  private static OnePartitionFixture scene(int servers, int copies) {
    OnePartitionFixture scene = new OnePartitionFixture(servers, SafetyRule.Book.ALL, 0.05);
    scene.world.listsServers = true;
    scene
        .leading(scene.a)
        .place(scene.entry().epoch(), scene.entry().replicas().subList(0, copies));
    scene.pass(5000);
    assertThat(scene.entry().inSync()).hasSize(copies).startsWith(scene.a.id, scene.b.id);
    return scene;
  }

  private static void keepsInSync(OnePartitionFixture scene, List<ServerId> healthy) {
    for (int i = 0; i < 3000; i++) {
      scene.pass(10);
      assertThat(scene.entry().inSync())
          .as(() -> String.join("\n", scene.world.lines()))
          .containsAll(healthy);
    }
  }

  private static long millisUntilOneLeadsAlone(OnePartitionFixture scene) {
    long began = scene.world.now();
    scene.await(() -> scene.entry().inSync().size() == 1);
    scene.awaitLead(scene.world.server(scene.entry().primary()));
    return (scene.world.now() - began) / SimulatedWorld.MILLI;
  }
}
