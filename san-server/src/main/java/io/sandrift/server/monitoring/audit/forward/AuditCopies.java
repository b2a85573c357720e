package io.sandrift.server.monitoring.audit.forward;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.audit.AuditBatch;
import io.sandrift.server.monitoring.audit.AuditPosition;
import io.sandrift.server.monitoring.audit.AuditQuery;
import io.sandrift.server.monitoring.audit.AuditSeries;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.volume.api.audit.AuditView;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copies of other servers' audit logs that this server keeps, in a directory for each. Entries
 * leave a copy only by rotation, so it outlives its server, and files that were deleted there. Safe
 * for all threads.
 */
public final class AuditCopies {
  private static final Logger LOG = LoggerFactory.getLogger(AuditCopies.class);
  private static final int FORMAT = 1;
  private static final String STATE_FILE = "copy.json";

  /**
   * The next batch of each series.
   *
   * @param readAt a time before the batches were read
   * @param maxFileBytes as in the original, so that the copy reaches as far back
   * @param log the original's id, as in {@link ReplacedLogs}; null from a server of 0.8
   */
  record Addition(
      List<AuditBatch> batches, Instant readAt, long maxFileBytes, @Nullable String log) {}

  /**
   * How far a copy reaches.
   *
   * @param completeAt it has all entries that were recorded by then; null if it never had all
   * @param log the id of the log that it continues; null if that is unknown
   * @param completeLogs the last {@code completeAt} of each log that the server has had, by id
   */
  record Kept(
      Map<AuditSeries, AuditPosition> positions,
      @Nullable Instant completeAt,
      @Nullable String log,
      Map<String, Instant> completeLogs) {
    static final Kept NOTHING = new Kept(Map.of(), null, null, Map.of());

    Kept {
      // Release 0.8 neither stores nor sends it.
      completeLogs = Objects.requireNonNullElse(completeLogs, Map.of());
    }

    Kept after(Addition addition) {
      List<AuditBatch> batches = addition.batches();
      boolean isComplete = batches.stream().allMatch(AuditBatch::isLast);
      boolean isSameLog = log == null || log.equals(addition.log());
      Map<String, Instant> logs = new TreeMap<>(completeLogs);
      if (isComplete && addition.log() != null) {
        logs.put(addition.log(), addition.readAt());
      }
      return new Kept(
          batches.stream().collect(Collectors.toMap(AuditBatch::series, AuditBatch::to)),
          isComplete ? addition.readAt() : isSameLog ? completeAt : null,
          addition.log(),
          logs);
    }

    AuditPosition position(AuditSeries series) {
      return positions.getOrDefault(series, AuditPosition.START);
    }
  }

  private final ServerId self;
  private final Path directory;

  AuditCopies(ServerId self, Path directory) {
    this.self = self;
    this.directory = directory;
  }

  /**
   * Durably adds entries, unless they don't continue the copy. Either way, returns the positions
   * from which the server is to continue.
   */
  synchronized Kept add(ServerId server, Addition addition) throws IOException {
    Path place = directory.resolve(server.value());
    Kept before = kept(place);
    List<AuditBatch> batches = addition.batches();
    if (!batches.stream().allMatch(batch -> batch.from().equals(before.position(batch.series())))) {
      return before;
    }
    AuditTrail copy = new AuditTrail(place, addition.maxFileBytes());
    if (before.positions().isEmpty()) {
      DurableFiles.syncName(directory);
      DurableFiles.syncName(place);
    }
    for (AuditBatch batch : batches) {
      copy.addCopies(batch);
    }
    Kept after = before.after(addition);
    DurableFiles.replace(place.resolve(STATE_FILE), Json.stored(FORMAT, after));
    return after;
  }

  /** Returns the newest matching entries of each copy. */
  public synchronized List<JsonNode> search(AuditQuery query) throws IOException {
    List<JsonNode> found = new ArrayList<>();
    for (Path place : places()) {
      found.addAll(new AuditTrail(place, AuditTrail.DEFAULT_FILE_BYTES).newest(query));
    }
    return found;
  }

  /** The copies that were complete at some time. */
  public List<AuditView.Copy> list() throws IOException {
    List<AuditView.Copy> copies = new ArrayList<>();
    for (Path place : places()) {
      Instant completeAt = kept(place).completeAt();
      if (completeAt != null) {
        copies.add(new AuditView.Copy(place.getFileName().toString(), self.value(), completeAt));
      }
    }
    return copies;
  }

  /** When each log that has a copy here was last copied completely, by the log's id. */
  public Map<String, Instant> completeLogs() throws IOException {
    Map<String, Instant> logs = new TreeMap<>();
    for (Path place : places()) {
      logs.putAll(kept(place).completeLogs());
    }
    return logs;
  }

  private List<Path> places() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> children = Files.list(directory)) {
      return children.filter(Files::isDirectory).sorted().toList();
    }
  }

  private static Kept kept(Path place) {
    Path file = place.resolve(STATE_FILE);
    try {
      if (Files.exists(file)) {
        Kept stored = Json.readStored(Files.readAllBytes(file), FORMAT, Kept.class);
        if (stored.positions() != null) {
          return stored;
        }
      }
    } catch (IOException e) {
      LOG.warn("{} can't be read ({}), so that audit log is copied again", file, e.toString());
    }
    return Kept.NOTHING;
  }
}
