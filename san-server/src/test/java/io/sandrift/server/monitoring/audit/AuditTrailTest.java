package io.sandrift.server.monitoring.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditTrailTest {
  private static final Instant NOON = Instant.parse("2026-11-21T12:00:00Z");
  private static final AuditQuery ALL = AuditQuery.newest(1000, AuditKind.values());

  @TempDir private Path directory;
  private AuditTrail trail;

  @BeforeEach
  void open() throws IOException {
    trail = new AuditTrail(directory.resolve("audit"), 200_000);
  }

  @Test
  void aPeriodIsFoundAcrossBlocksAndRotatedFiles() {
    for (int second = 0; second < 2000; second++) {
      trail.record(change(second, "ann", "PUT /" + second).put("trace", "ü".repeat(100)));
    }
    assertThat(
            summaries(
                new AuditQuery(
                    ALL.kinds(), "", "", "", NOON.plusSeconds(5), NOON.plusSeconds(905), 1000)))
        .hasSize(900)
        .doesNotHaveDuplicates()
        .startsWith("PUT /904")
        .endsWith("PUT /5");
  }

  @Test
  void entriesAreChosenByUserActionAndVolume() {
    trail.record(
        change(0, "ann", "POST /v1/volumes")
            .put("body", "{\"name\":\"test\",\"from\":\"db:monday\"}"));
    trail.record(change(1, "bob", "DELETE /v1/snapshots/db:monday"));
    trail.record(change(2, "bob", "DELETE /v1/volumes/db2"));
    assertThat(summaries(query("ann", "", "")))
        .containsExactly("POST /v1/volumes: name test, from db:monday");
    assertThat(summaries(query("", "delete", ""))).hasSize(2);
    assertThat(summaries(query("", "", "db"))).hasSize(2).allMatch(each -> each.contains("monday"));
  }

  @Test
  void aRestoreThatWasStoredWithoutItsVolumesIsFoundByThem() {
    trail.record(
        change(0, "ann", "POST /v1/backup-targets/nas/restores")
            .put("body", "{\"volume\":\"db\",\"into\":\"test\"}"));
    assertThat(summaries(query("", "", "test"))).hasSize(1);
  }

  @Test
  void aChangeRecordsOldAndNewValuesButNoSecret() {
    JsonNode changes =
        JsonDiff.between(
            AuditJson.parse(
                "{\"sizeBytes\":1024,\"same\":1,\"users\":[\"a\",\"b\"],\"secret\":{\"b\":\"hush\"}}"),
            AuditJson.parse(
                "{\"sizeBytes\":2048,\"same\":1,\"users\":[\"b\"],\"secret\":{\"b\":\"hush2\"}}"));
    trail.record(change(0, "ann", "PUT /x").set("changes", changes));
    assertThat(summaries(ALL))
        .containsExactly(
            "PUT /x: size 1KiB -> 2KiB, users a removed, secret.b (hidden) -> (hidden)");
  }

  @Test
  void aDecimalRateIsWordedAsItWasTyped() {
    JsonNode changes =
        JsonDiff.between(
            AuditJson.parse("{\"maxBytesPerSecond\":1048576}"),
            AuditJson.parse("{\"maxBytesPerSecond\":200000000}"));

    assertThat(JsonDiff.inWords(changes)).endsWith("1MiB/s -> 200MB/s");
  }

  @Test
  @Tag("S11")
  void fieldsAreToldInWords() {
    JsonNode changes =
        JsonDiff.between(
            AuditJson.parse("{\"replicas\":2,\"maxBytesPerSecond\":0,\"skipDamaged\":false}"),
            AuditJson.parse("{\"replicas\":3,\"maxBytesPerSecond\":1024,\"skipDamaged\":true}"));

    assertThat(JsonDiff.inWords(changes))
        .isEqualTo("copies 2 -> 3, max throughput 0B/s -> 1KiB/s, skip damaged no -> yes");
  }

  @Test
  @Tag("S11")
  void aDescriptionLeavesOutTheOptionsThatWereNotChosen() {
    JsonNode entry =
        Json.MAPPER
            .createObjectNode()
            .put("request", "POST /x")
            .put("body", "{\"volume\":\"db\",\"skipDamaged\":false,\"bytesPerSecond\":0}");

    assertThat(
            AuditJson.described(entry, action -> Optional.of("Restore"))
                .path("description")
                .asText())
        .endsWith(": volume db");
  }

  @Test
  void aDescriptionNamesOnlyTheFlagsThatAreSet() {
    JsonNode entry =
        AuditJson.parse("{\"target\":\"db\",\"request\":\"DELETE /x?force=false&now=true\"}");

    assertThat(AuditJson.described(entry, action -> Optional.of("Delete")).path("description"))
        .hasToString("\"Delete (db, now)\"");
  }

  @Test
  void damageCostsNoOtherEntry() throws IOException {
    trail.record(change(0, "ann", "PUT /before"));
    byte[] damage = new byte[150_000];
    Arrays.fill(damage, (byte) 0xff);
    Files.write(directory.resolve("audit/audit.jsonl"), damage, StandardOpenOption.APPEND);
    trail.record(change(1, "ann", "PUT /after"));
    assertThat(summaries(ALL)).containsExactly("PUT /after", "PUT /before");
  }

  @Test
  void anEntryThatTheDiskRefusesIsShownAndWrittenLater() throws IOException {
    Path obstacle = Files.createDirectory(directory.resolve("audit/audit.jsonl"));
    trail.record(change(0, "ann", "PUT /first"));
    assertThat(summaries(ALL)).containsExactly("PUT /first");
    Files.delete(obstacle);
    trail.record(change(1, "ann", "PUT /second"));
    open();
    assertThat(summaries(ALL)).containsExactly("PUT /second", "PUT /first");
  }

  @Test
  void aFloodOfLoginsIsCountedInAFewEntries() {
    for (int i = 0; i < 6000; i++) {
      refuse("10.0.0." + i % 200, "iqn.host-" + i);
      trail.flush(NOON.plusMillis(10L * i));
    }
    trail.flush(NOON.plusSeconds(120));
    List<JsonNode> entries = trail.newest(ALL);
    assertThat(entries).hasSize(RefusedLoginAggregator.MAX_DISTINCT + 2);
    assertThat(entries.stream().mapToLong(entry -> entry.path("count").asLong()).sum())
        .isEqualTo(6000);
  }

  @Test
  void aFloodFromOneHostHidesNeitherOtherHostsNorChanges() {
    trail.record(change(-1, "ann", "PUT /x"));
    for (int i = 0; i < 100; i++) {
      refuse("10.0.0.1", "iqn.host-" + i);
    }
    refuse("10.0.0.2", "iqn.other");
    trail.flush(NOON);
    assertThat(summaries(query("", "", "db")))
        .contains("login of iqn.other to db refused: not allowed");
    assertThat(summaries(AuditQuery.newest(3, AuditKind.values()))).hasSize(3).contains("PUT /x");
  }

  private void refuse(String address, String initiator) {
    trail.refused(
        new RefusedLogin(
            NOON, "alpha", address, initiator, VolumeName.TARGET_PREFIX + "db", "not allowed"));
  }

  private List<String> summaries(AuditQuery query) {
    return trail.newest(query).stream().map(entry -> entry.path("summary").asText()).toList();
  }

  private static AuditQuery query(String user, String action, String volume) {
    return new AuditQuery(ALL.kinds(), user, action, volume, NOON, Instant.MAX, 100);
  }

  private static ObjectNode change(int second, String user, String request) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("at", NOON.plusSeconds(second).toString())
        .put("user", user)
        .put("action", request)
        .put("request", request);
  }
}
