package io.sandrift.volume.redundancy;

import static io.sandrift.volume.redundancy.RedundancyFixture.id;
import static io.sandrift.volume.redundancy.RedundancyFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Server c is being removed. */
@Tag("S11")
class ServerRemovalMessagesTest {

  private static final String PROCEDURE = "docs/troubleshooting/recovery.md#a-dead-machine";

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
                    Duration.ofMinutes(15), id("c")::equals, server -> false, List.of())))
        .contains("copies are made in turn, at servers that have free space and aren't drained");
  }

  @Test
  void noRebuildIsPromisedDuringAnOutage() {
    assertThat(advice(ids("cd")))
        .contains("nothing is rebuilt while c, d are all down")
        .endsWith("if c won't come back, follow " + PROCEDURE);
  }

  @Test
  void theAdviceForAServerThatIsDownNamesTheProcedureInsteadOfTheCommand() {
    assertThat(advice(List.of()))
        .startsWith("start c;")
        .endsWith("if c won't come back, follow " + PROCEDURE)
        .doesNotContain("server remove");
  }

  @Test
  void theManualHasTheProcedureThatTheAdviceNames() throws IOException {
    String[] link = RedundancyMessages.ifServerIsLost("it").replaceFirst(".* ", "").split("#");

    assertThat(Files.readAllLines(Path.of("..", link[0])))
        .map(line -> line.toLowerCase(Locale.ROOT))
        .contains("## " + link[1].replace('-', ' '));
  }

  private static String advice(List<ServerId> outage) {
    return RedundancyMessages.advice(
            new RedundancyFixture(2, 1).partition("ac", "a").away("c").judged(),
            new RedundancyMessages.Rebuilds(
                Duration.ofMinutes(15), server -> false, server -> false, outage))
        .orElseThrow();
  }

  private static ServerRemovalMessages removal(RedundancyFixture scene) {
    return new ServerRemovalMessages(id("c"), List.of(scene.judged()));
  }
}
