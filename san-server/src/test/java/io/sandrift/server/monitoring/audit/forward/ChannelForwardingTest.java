package io.sandrift.server.monitoring.audit.forward;

import static io.sandrift.server.monitoring.audit.forward.AuditEntries.NOON;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.change;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.drain;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.field;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.range;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.record;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import io.sandrift.server.monitoring.notify.transport.DeliveryException.Suspect;
import io.sandrift.volume.api.audit.AuditStatusView.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A sender with real files, and a receiver in memory. */
class ChannelForwardingTest {
  /** About 20 entries. */
  private static final long SMALL_FILES = 2500;

  @TempDir private Path directory;
  private final List<JsonNode> received = new ArrayList<>();
  private int acceptedEntries = Integer.MAX_VALUE;
  private Predicate<JsonNode> isRefused = entry -> false;
  private Suspect suspect = Suspect.CONTENT;
  private Runnable beforeTest = () -> {};
  private OpenConnection whileOpen = later -> {};
  private int attempts;
  private AuditTrail trail;
  private AuditSender sender;

  @BeforeEach
  void start() throws IOException {
    start(SMALL_FILES);
  }

  private void start(long fileBytes) throws IOException {
    trail = new AuditTrail(directory, fileBytes);
    sender =
        new AuditSender(
            trail,
            new ChannelDestination("siem", trail, positions(), new Receiver()),
            InstantSource.fixed(NOON));
  }

  private Path positions() {
    return directory.resolve("sent/siem.json");
  }

  private final class Receiver implements ChannelDestination.Transport {
    @Override
    public void send(List<JsonNode> entries, Supplier<List<JsonNode>> later)
        throws DeliveryException {
      attempts++;
      if (entries.size() > acceptedEntries) {
        throw new DeliveryException("it is down");
      }
      if (entries.stream().anyMatch(isRefused)) {
        throw new DeliveryException("it refuses", suspect);
      }
      received.addAll(entries);
      whileOpen.open(later);
    }

    @Override
    public void test() throws DeliveryException {
      beforeTest.run();
      if (isRefused.test(change(0))) {
        throw new DeliveryException("it refuses the test", suspect);
      }
    }
  }

  private interface OpenConnection {
    void open(Supplier<List<JsonNode>> later) throws DeliveryException;
  }

  private void recordLong(int number) {
    trail.record(change(number).put("body", "x".repeat(5000)));
  }

  private List<AlertType> alerts() {
    return AuditFindings.ofChannel(new ServerId("a"), sender.progress(), sender.isAtRisk()).stream()
        .map(Finding::type)
        .toList();
  }

  @Test
  void anOutageAcrossRotationsAndARestartOnlyDelaysEntries() throws IOException {
    record(trail, 1, 10);
    drain(sender);
    acceptedEntries = 0;
    record(trail, 11, 60);
    sender.run();
    start();
    record(trail, 61, 100);
    acceptedEntries = Integer.MAX_VALUE;

    drain(sender);

    assertThat(field(received, "number")).isEqualTo(range(1, 100));
    assertThat(field(received, "sequence")).isEqualTo(range(1, 100));
  }

  @Test
  void eachSeriesHasItsOwnNumbers() {
    trail.record(change(1));
    trail.record(change(2).put("status", 401));
    trail.record(change(3).put("kind", "login"));
    trail.record(change(4).put("kind", "alert"));
    trail.record(change(5).put("kind", "server"));

    drain(sender);

    assertThat(received)
        .extracting(entry -> entry.path("series").asText() + " " + entry.path("sequence"))
        .containsExactly("changes 1", "unauthenticated 1", "logins 1", "events 1", "events 2");
  }

  @Test
  void theStatusIsOkOnlyWhileEverythingIsConfirmed() {
    assertThat(sender.progress().state().is(State.SENDING)).isTrue();
    drain(sender);

    record(trail, 1, 3);

    assertThat(sender.progress().state().is(State.SENDING)).isTrue();
    assertThat(sender.progress().waiting()).isEqualTo(3);
  }

  @Test
  void theBacklogAlertOpensBeforeAnEntryIsLost() {
    record(trail, 1, 1);
    drain(sender);
    acceptedEntries = 0;
    record(trail, 2, 10);
    sender.runNow();
    assertThat(alerts()).containsExactly(AlertType.AUDIT_FORWARDING_FAILING);

    record(trail, 11, 100);
    sender.runNow();

    assertThat(alerts()).contains(AlertType.AUDIT_BACKLOG_HIGH);
    assertThat(sender.progress().waiting()).isEqualTo(99);
    acceptedEntries = Integer.MAX_VALUE;
    drain(sender);
    assertThat(field(received, "number")).isEqualTo(range(1, 100));
    assertThat(alerts()).isEmpty();
  }

  @Test
  void aLargeBacklogIsAnAlertOnlyIfItGrows() throws IOException {
    start(20_000);
    record(trail, 1, 1000);
    sender.run();
    sender.run();
    assertThat(alerts()).isEmpty();

    record(trail, 1001, 1400);
    sender.run();

    assertThat(alerts()).containsExactly(AlertType.AUDIT_BACKLOG_HIGH);
  }

  @Test
  void entriesThatWereRotatedAwayAreCountedAcrossARestart() throws IOException {
    record(trail, 1, 1);
    drain(sender);
    record(trail, 2, 300);

    drain(sender);
    start();

    assertThat(sender.progress().lost()).isPositive().isEqualTo(300 - received.size());
  }

  @Test
  void aNewChannelHasLostNothing() {
    record(trail, 1, 300);

    drain(sender);

    assertThat(received).hasSizeLessThan(300);
    assertThat(sender.progress().lost()).isZero();
  }

  @Test
  void batchesShrinkUntilTheReceiverTakesThem() {
    acceptedEntries = 10;
    record(trail, 1, 40);

    drain(sender);

    assertThat(field(received, "number")).isEqualTo(range(1, 40));
  }

  @Test
  void longEntriesEndABatchEarly() throws IOException {
    start(AuditTrail.DEFAULT_FILE_BYTES);
    range(1, 5).forEach(number -> trail.record(change(number).put("body", "x".repeat(70_000))));

    sender.run();

    assertThat(received).hasSize(2);
  }

  @Test
  void thePauseAfterFailuresIsLimited() {
    acceptedEntries = 0;
    record(trail, 1, 1);
    range(1, 50).forEach(any -> sender.runNow());
    attempts = 0;

    range(0, AuditSender.MAX_SKIPPED_RUNS).forEach(any -> sender.run());

    assertThat(attempts).isOne();
  }

  @Test
  void entriesOfAnOlderReleaseAreSentAndDamageIsSkipped() throws IOException {
    Files.writeString(
        directory.resolve("audit.jsonl"),
        change(1) + "\n" + "x".repeat(600_000) + "\n" + change(2) + "\n{\"at\":");
    drain(sender);
    record(trail, 3, 3);

    drain(sender);

    assertThat(field(received, "number")).isEqualTo(range(1, 3));
    assertThat(field(received, "sequence")).containsExactly(0, 0, 1);
  }

  @Test
  void aPositionDoesNotHideTheEntriesOfAnotherLog() throws IOException {
    record(trail, 1, 3);
    drain(sender);
    Files.delete(directory.resolve("audit.jsonl"));
    start();
    record(trail, 4, 9);

    drain(sender);

    assertThat(field(received, "number")).isEqualTo(range(1, 9));
  }

  @Test
  void aDamagedPositionRepeatsTheLog() throws IOException {
    record(trail, 1, 2);
    drain(sender);
    Files.writeString(positions(), "{\"format\":1}");
    start();

    drain(sender);

    assertThat(field(received, "number")).containsExactly(1, 2, 1, 2);
  }

  @Test
  void anEntryThatTheDiskRefusesIsAFailureUntilItIsSent() throws IOException {
    start(AuditTrail.DEFAULT_FILE_BYTES);
    Path obstacle = Files.createDirectory(directory.resolve("audit.jsonl"));
    record(trail, 1, 1);
    sender.run();
    assertThat(sender.progress().error()).contains("check its disk");

    Files.delete(obstacle);
    drain(sender);

    assertThat(field(received, "number")).containsExactly(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"CONTENT", "EITHER"})
  void anEntryThatIsTooLongArrivesShortened(Suspect answer) {
    suspect = answer;
    isRefused = entry -> entry.toString().length() > 2000;
    record(trail, 1, 3);
    recordLong(4);
    record(trail, 5, 7);

    drain(sender);

    assertThat(field(received, "number")).isEqualTo(range(1, 7));
    assertThat(field(received, "shortened")).containsExactly(0, 0, 0, 1, 0, 0, 0);
    assertThat(sender.progress().lost()).isZero();
  }

  @Test
  void anEntryThatIsRefusedEvenShortenedIsCounted() {
    isRefused = entry -> entry.path("number").asInt() == 2;
    record(trail, 1, 3);

    drain(sender);

    assertThat(field(received, "number")).containsExactly(1, 3);
    assertThat(sender.progress().lost()).isOne();
  }

  @Test
  void aReceiverThatTakesOnlyTestsIsAnAlertUntilAnEntryArrives() {
    isRefused = entry -> entry.has("sequence");
    for (int number : range(1, ChannelDestination.MAX_SKIPPED_IN_A_ROW)) {
      record(trail, number, number);
      sender.runNow();
    }
    sender.runNow();
    assertThat(alerts()).containsExactly(AlertType.AUDIT_FORWARDING_FAILING);

    isRefused = entry -> false;
    record(trail, 10, 10);
    drain(sender);

    assertThat(alerts()).isEmpty();
    assertThat(sender.progress().lost()).isEqualTo(ChannelDestination.MAX_SKIPPED_IN_A_ROW);
  }

  @Test
  void aReceiverThatRefusesEverythingCostsNoEntry() {
    isRefused = entry -> true;
    record(trail, 1, 3);
    range(1, 20).forEach(any -> sender.runNow());
    isRefused = entry -> false;

    drain(sender);

    assertThat(field(received, "number")).isEqualTo(range(1, 3));
    assertThat(sender.progress().lost()).isZero();
  }

  @Test
  void aReceiverThatReturnsJustBeforeTheTestGetsTheWholeEntry() {
    isRefused = entry -> true;
    beforeTest = () -> isRefused = entry -> false;
    recordLong(1);

    drain(sender);

    assertThat(field(received, "shortened")).containsExactly(0);
  }

  @Test
  void aReceiverThatFailsJustAfterTheTestCostsNoEntry() {
    isRefused = entry -> entry.path("number").asInt() == 1;
    beforeTest = () -> beforeTest = () -> isRefused = entry -> true;
    record(trail, 1, 1);

    sender.run();

    assertThat(sender.progress().waiting()).isOne();
    assertThat(sender.progress().lost()).isZero();
  }

  @Test
  void aFewUnexplainedFailuresShortenNothing() {
    suspect = Suspect.EITHER;
    isRefused = entry -> entry.toString().length() > 2000;
    recordLong(1);

    range(2, ChannelDestination.PERSISTENT_FAILURES).forEach(any -> sender.runNow());

    assertThat(received).isEmpty();
  }

  @Test
  void entriesThatJoinAnOpenConnectionAreSentOnce() {
    record(trail, 1, 1);
    whileOpen =
        later -> {
          whileOpen = none -> {};
          for (int number : range(2, 3)) {
            record(trail, number, number);
            received.addAll(later.get());
          }
        };
    sender.run();
    assertThat(received).hasSize(3);

    drain(sender);

    assertThat(field(received, "number")).isEqualTo(range(1, 3));
  }

  @Test
  void allEntriesOfAnUnconfirmedConnectionAreRepeated() {
    record(trail, 1, 1);
    whileOpen =
        later -> {
          whileOpen = none -> {};
          record(trail, 2, 2);
          received.addAll(later.get());
          throw new DeliveryException("it closed early");
        };

    drain(sender);

    assertThat(field(received, "number")).containsExactly(1, 2, 1, 2);
  }

  @Test
  void entriesThatAreRotatedAwayBeforeTheFirstDeliveryAreCounted() throws IOException {
    acceptedEntries = 0;
    record(trail, 1, 1);
    sender.run();
    start();
    record(trail, 2, 300);
    acceptedEntries = Integer.MAX_VALUE;

    drain(sender);

    assertThat(sender.progress().lost()).isPositive().isEqualTo(300 - received.size());
  }

  @Test
  void aDamagedEntryWithinABatchIsCounted() throws IOException {
    record(trail, 1, 3);
    Path log = directory.resolve("audit.jsonl");
    Files.writeString(log, Files.readString(log).replace("{\"sequence\":2", "damage"));

    drain(sender);

    assertThat(sender.progress().lost()).isOne();
  }
}
