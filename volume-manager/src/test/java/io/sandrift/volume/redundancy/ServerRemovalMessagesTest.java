package io.sandrift.volume.redundancy;

import static io.sandrift.volume.redundancy.RedundancyFixture.id;
import static io.sandrift.volume.redundancy.RedundancyFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Server c is being removed. */
@Tag("S11")
class ServerRemovalMessagesTest {

  @Test
  void theServerWithTheLastCopyIsTheOneToBringBack() {
    RedundancyFixture scene = new RedundancyFixture(2, 1).partition("ac", "a").away("ac");

    assertThat(removal(scene).unreachableData(server -> false).orElseThrow())
        .contains("db; bring a back, or accept the loss");
  }

  @Test
  void noServerIsAwaitedForAnEmptyDisk() {
    RedundancyFixture scene =
        new RedundancyFixture(2, 1).partition("ac", "c").waiting("ac", 0, false);

    assertThat(removal(scene).unreachableData(server -> false).orElseThrow())
        .contains("db; accept the loss");
  }

  @Test
  void unreachablePartitionsOfOtherServersDontMatter() {
    RedundancyFixture scene =
        new RedundancyFixture(1, 1).partition("a", "a").partition("c", "c").away("a");

    assertThat(removal(scene).unreachableData(server -> false)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"b, '', undrain b", "'', b, free space at b", "a, a, ", "'', '', "})
  void aCopyWithoutADestinationNamesTheRemedy(String drained, String full, String remedy) {
    RedundancyFixture scene = new RedundancyFixture(2, 1).partition("ac", "a").away("c");

    assertThat(removal(scene).noDestination(Set.copyOf(ids(drained)), Set.copyOf(ids(full))))
        .isEqualTo(
            Optional.ofNullable(remedy).map("none is being made: %s, or add a server"::formatted));
  }

  @Test
  void aFullServerIsNoHindranceWhileItTakesCopies() {
    RedundancyFixture scene =
        new RedundancyFixture(2, 1).partition("ac", "a").partition("abc", "a").away("c");

    assertThat(removal(scene).noDestination(Set.of(), Set.of(id("b")))).isEmpty();
  }

  @Test
  void aRemovalThatWasOrderedIsNotAdvisedAgain() {
    Redundancy volume = new RedundancyFixture(2, 1).partition("ac", "a").away("c").judged();

    assertThat(
            RedundancyMessages.advice(
                volume,
                new RedundancyMessages.Rebuilds(
                    Duration.ofMinutes(15),
                    id("c")::equals,
                    server -> false,
                    List.of(),
                    List.of())))
        .contains("copies are made in turn, at servers that have free space and aren't drained");
  }

  @Test
  void noRebuildIsPromisedDuringAnOutage() {
    assertThat(advice(ids("cd"), List.of()))
        .contains("nothing is rebuilt while c, d are all down")
        .endsWith("'sandrift server remove c'");
  }

  @Test
  void aRemovalThatWouldBeRefusedIsAdvisedWithWhatComesFirst() {
    Redundancy stranded = new RedundancyFixture(1, 1).partition("c", "c").away("c").judged();
    assertThat(advice(List.of(), List.of(stranded)))
        .endsWith("'sandrift server remove c', once you have recovered or deleted db");
  }

  private static String advice(List<ServerId> outage, List<Redundancy> unreachable) {
    return RedundancyMessages.advice(
            new RedundancyFixture(2, 1).partition("ac", "a").away("c").judged(),
            new RedundancyMessages.Rebuilds(
                Duration.ofMinutes(15), server -> false, server -> false, outage, unreachable))
        .orElseThrow();
  }

  private static ServerRemovalMessages removal(RedundancyFixture scene) {
    return new ServerRemovalMessages(id("c"), List.of(scene.judged()));
  }
}
