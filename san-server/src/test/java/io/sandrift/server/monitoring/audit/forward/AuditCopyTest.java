package io.sandrift.server.monitoring.audit.forward;

import static io.sandrift.server.monitoring.audit.forward.AuditEntries.NOON;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.change;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.drain;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.field;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.range;
import static io.sandrift.server.monitoring.audit.forward.AuditEntries.record;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.audit.AuditKind;
import io.sandrift.server.monitoring.audit.AuditQuery;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.audit.AuditView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The second copy, with real files at both ends and calls in JSON. */
class AuditCopyTest {
  private static final long FILE_BYTES = 100_000;
  private static final Member A = member("a", "");
  private static final AuditQuery ALL = AuditQuery.newest(1000, AuditKind.values());
  private static final MissingServer GONE = new MissingServer("a", "server a isn't running");

  @TempDir private Path directory;
  private Instant now = NOON;
  private Optional<Member> keeper = Optional.of(member("b", ""));
  private String log = "first";
  private AuditTrail trail;
  private AuditSender sender;

  @BeforeEach
  void start() throws IOException {
    trail = new AuditTrail(directory.resolve("a"), FILE_BYTES);
    sender =
        new AuditSender(
            trail,
            new CopyDestination(() -> keeper, FILE_BYTES, log, this::call, () -> now),
            () -> now);
  }

  private AuditCopies.Kept call(ServerId server, AuditCopies.Addition addition)
      throws DeliveryException {
    try {
      AuditCopies.Addition sent = Json.read(Json.bytes(addition), AuditCopies.Addition.class);
      return Json.read(
          Json.bytes(copiesAt(server.value()).add(A.id(), sent)), AuditCopies.Kept.class);
    } catch (IOException e) {
      throw new DeliveryException(e.toString());
    }
  }

  private AuditCopies copiesAt(String server) {
    return new AuditCopies(new ServerId(server), directory.resolve(server));
  }

  private List<Integer> linesAt(String server) throws IOException {
    return field(
        Files.readAllLines(directory.resolve(server + "/a/audit.jsonl")).stream()
            .map(AuditJson::parse)
            .toList(),
        "number");
  }

  @Test
  void aCopyAndItsOriginalAreListedOnce() throws IOException {
    record(trail, 1, 2);
    trail.record(change(3).put("kind", "login"));
    trail.record(change(4).put("status", 401));
    drain(sender);
    List<JsonNode> copied = copiesAt("b").search(ALL);

    assertThat(field(copied, "number")).containsExactly(4, 3, 2, 1);
    assertThat(ALL.choose(Stream.concat(copied.stream(), trail.newest(ALL).stream()))).hasSize(4);
  }

  @Test
  void anEventThatOnlyThisServerRecordsIsCopied() throws IOException {
    trail.record(AuditJson.event(AuditKind.SERVER, NOON, "a", "server replaced", "a", "lost db"));

    drain(sender);

    assertThat(copiesAt("b").search(ALL))
        .extracting(entry -> entry.path("summary").asText())
        .containsExactly("lost db");
  }

  @Test
  void aRestartContinuesWhereTheCopyEnds() throws IOException {
    record(trail, 1, 3);
    drain(sender);
    start();
    record(trail, 4, 5);

    drain(sender);

    assertThat(linesAt("b")).isEqualTo(range(1, 5));
  }

  @Test
  void anotherKeeperGetsTheWholeLog() throws IOException {
    record(trail, 1, 3);
    drain(sender);
    keeper = Optional.of(member("c", ""));

    drain(sender);

    assertThat(linesAt("c")).isEqualTo(range(1, 3));
  }

  @Test
  void aReplacedServerAddsToItsPredecessorsEntries() throws IOException {
    record(trail, 1, 3);
    drain(sender);
    Files.delete(directory.resolve("a/audit.jsonl"));
    start();
    record(trail, 4, 9);

    drain(sender);

    assertThat(linesAt("b")).isEqualTo(range(1, 9));
  }

  @Test
  void aServerThatIsRestoredFromAnImageRepeatsNothing() throws IOException {
    record(trail, 1, 3);
    byte[] image = Files.readAllBytes(directory.resolve("a/audit.jsonl"));
    record(trail, 4, 5);
    drain(sender);
    Files.write(directory.resolve("a/audit.jsonl"), image);
    start();
    record(trail, 6, 9);

    drain(sender);

    assertThat(linesAt("b")).isEqualTo(range(1, 9));
  }

  @Test
  void aCopyIsCompleteOnlyAfterItsLastBatch() throws IOException {
    record(trail, 1, AuditSender.MAX_ENTRIES + 1);

    sender.run();
    assertThat(copiesAt("b").list()).isEmpty();
    sender.run();

    assertThat(copiesAt("b").list()).containsExactly(new AuditView.Copy("a", "b", NOON));
  }

  @Test
  void anIdleServerConfirmsItsCopy() throws IOException {
    drain(sender);
    now = NOON.plus(CopyDestination.CONFIRM_EVERY);

    sender.run();

    assertThat(copiesAt("b").list()).containsExactly(new AuditView.Copy("a", "b", now));
  }

  @Test
  void aServerWithoutAKeeperHasAnAlert() {
    drain(sender);
    keeper = Optional.empty();

    sender.run();

    assertThat(AuditFindings.ofCopy(A.id(), sender.progress()).orElseThrow().summary())
        .contains("no other server can keep it");
  }

  @Test
  void theNextServerKeepsTheCopyUnlessAnotherZoneCan() {
    List<Member> servers = List.of(member("a", "x"), member("b", "x"), member("c", "x"));
    Member remote = member("z", "y");

    assertThat(
            servers.stream()
                .map(each -> CopyDestination.choose(each, servers).orElseThrow().id().value()))
        .containsExactly("b", "c", "a");
    assertThat(CopyDestination.choose(servers.get(0), List.of(servers.get(1), remote)))
        .contains(remote);
  }

  @Test
  void theNewestCopyStandsInForAnAbsentServer() {
    AuditView.Copy newest = new AuditView.Copy("a", "c", NOON.minus(AuditCoverage.MAX_LAG));

    assertThat(
            AuditCoverage.of(
                Map.of(GONE, NOON), List.of(new AuditView.Copy("a", "b", Instant.EPOCH), newest)))
        .isEqualTo(new AuditCoverage(List.of(), List.of(newest)));
  }

  @Test
  void aCopyThatHadFallenBehindLeavesTheResultIncomplete() {
    List<AuditView.Copy> copies =
        List.of(
            new AuditView.Copy("a", "b", NOON.minus(AuditCoverage.MAX_LAG).minusSeconds(1)),
            new AuditView.Copy("c", "b", NOON));

    assertThat(AuditCoverage.of(Map.of(GONE, NOON), copies).missing()).containsExactly(GONE);
  }

  @Test
  void aCopyThatContinuesWithANewLogStillCoversTheReplacedOne() throws IOException {
    record(trail, 1, 2);
    drain(sender);
    replaceServer();

    assertThat(gapsIfReplacedAt(NOON)).isEmpty();
  }

  @Test
  void theCopyOfANewLogDoesNotHideThatTheReplacedOneWasBehind() throws IOException {
    record(trail, 1, 2);
    drain(sender);
    replaceServer();

    assertThat(gapsIfReplacedAt(NOON.plusSeconds(600)))
        .singleElement()
        .extracting(MissingServer::reason)
        .asString()
        .contains("from " + NOON + " until " + NOON.plusSeconds(600));
  }

  @Test
  void aReplacedLogWithoutACopyLeavesTheResultIncomplete() throws IOException {
    replaceServer();

    assertThat(gapsIfReplacedAt(NOON)).extracting(MissingServer::server).containsExactly("a");
  }

  /** Starts with an empty log an hour later, and copies that. */
  private void replaceServer() throws IOException {
    Files.move(directory.resolve("a"), directory.resolve("lost"));
    log = "second";
    now = NOON.plusSeconds(3600);
    start();
    record(trail, 3, 3);
    drain(sender);
  }

  private List<MissingServer> gapsIfReplacedAt(Instant lastRan) throws IOException {
    return AuditCoverage.of(Map.of(), List.of())
        .withReplaced(
            List.of(new ReplacedLogs.Replaced("a", "first", lastRan)),
            List.of(copiesAt("b").completeLogs()))
        .missing();
  }

  @Test
  void aCopyOfRelease08IsContinued() throws IOException {
    Path state = Files.createDirectories(directory.resolve("b/a")).resolve("copy.json");
    Files.writeString(state, "{\"format\":1,\"positions\":{},\"completeAt\":\"" + NOON + "\"}");

    assertThat(copiesAt("b").list()).containsExactly(new AuditView.Copy("a", "b", NOON));
    assertThat(copiesAt("b").completeLogs()).isEmpty();
  }

  private static Member member(String id, String zone) {
    String unused = "127.0.0.1:1";
    return new Member(
        new ServerId(id),
        UUID.randomUUID(),
        List.of(unused),
        unused,
        unused,
        1,
        Set.of(),
        "test",
        NOON,
        Set.of(),
        zone,
        "");
  }
}
