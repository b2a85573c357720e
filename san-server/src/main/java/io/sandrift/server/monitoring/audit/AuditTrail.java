package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * This server's audit log, which consists of the {@link AuditSeries}. Only the server's user can
 * read the files. Safe for all threads.
 */
public final class AuditTrail {
  public static final long DEFAULT_FILE_BYTES = 4 << 20;

  /** The number of files for users' actions. */
  public static final int FILES = 8;

  private final Path directory;
  private final long maxFileBytes;
  private final Map<AuditSeries, AuditFiles> files = new EnumMap<>(AuditSeries.class);
  private final RefusedLoginAggregator refusedLogins = new RefusedLoginAggregator();
  private final AtomicLong recorded = new AtomicLong();

  /**
   * @throws IOException if the directory isn't there and can't be made
   */
  public AuditTrail(Path directory, long maxFileBytes) throws IOException {
    AuditFiles.createDirectory(directory);
    this.directory = directory;
    this.maxFileBytes = maxFileBytes;
    for (AuditSeries series : AuditSeries.values()) {
      files.put(series, new AuditFiles(directory, series, maxFileBytes));
    }
  }

  public Path directory() {
    return directory;
  }

  /** The size at which a file is rotated. */
  public long maxFileBytes() {
    return maxFileBytes;
  }

  /** Writes an entry, with the next number of its series. */
  public void record(JsonNode entry) {
    filesOf(AuditSeries.of(entry)).record(entry);
    recorded.incrementAndGet();
  }

  /** Counts this process's entries, so that an idle reader need not open files. Doesn't block. */
  public long recorded() {
    return recorded.get();
  }

  /** Notes a refused login for the next {@link #flush}. Doesn't block. */
  public void refused(RefusedLogin login) {
    refusedLogins.add(login);
  }

  /** Writes the refused logins that are due at that time. */
  public void flush(Instant now) {
    refusedLogins.takeDue(now).forEach(this::record);
  }

  /** The entries that are asked for, the newest first. */
  public List<JsonNode> newest(AuditQuery query) {
    List<JsonNode> found = new ArrayList<>();
    try {
      for (AuditSeries series : query.series()) {
        found.addAll(filesOf(series).search(query));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the audit log can't be read", e);
    }
    return query.choose(found.stream());
  }

  /** The next entries after a position; the oldest ones if the log no longer has that position. */
  public AuditBatch after(AuditSeries series, AuditPosition position, int maxEntries)
      throws IOException {
    return filesOf(series).read(position, maxEntries);
  }

  /** Durably adds a batch of another server, of whose log this one is a copy. */
  public void addCopies(AuditBatch batch) throws IOException {
    if (!batch.entries().isEmpty()) {
      filesOf(batch.series()).addCopies(batch.entries());
    }
  }

  private AuditFiles filesOf(AuditSeries series) {
    return Objects.requireNonNull(files.get(series));
  }
}
