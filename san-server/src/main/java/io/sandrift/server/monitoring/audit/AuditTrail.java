package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * This server's audit log. Each source of entries has its own files, so that a flood from one
 * source can't push out the entries of the others. Only the server's user can read the files. Safe
 * for all threads.
 */
public final class AuditTrail {
  public static final long DEFAULT_FILE_BYTES = 4 << 20;

  /** The number of files for users' actions. */
  public static final int FILES = 8;

  private static final int OTHER_FILES = 2;

  private final AuditFiles users;
  private final AuditFiles unauthenticated;
  private final AuditFiles logins;
  private final AuditFiles cluster;
  private final RefusedLoginAggregator refusedLogins = new RefusedLoginAggregator();

  /**
   * @throws IOException if the directory isn't there and can't be made
   */
  public AuditTrail(Path directory, long maxFileBytes) throws IOException {
    AuditFiles.createDirectory(directory);
    this.users = new AuditFiles(directory, "audit", FILES, maxFileBytes);
    this.unauthenticated = new AuditFiles(directory, "strangers", OTHER_FILES, maxFileBytes);
    this.logins = new AuditFiles(directory, "logins", OTHER_FILES, maxFileBytes);
    this.cluster = new AuditFiles(directory, "cluster", OTHER_FILES, maxFileBytes);
  }

  /** Writes an entry. */
  public void record(JsonNode entry) {
    (AuditJson.isUnauthenticated(entry) ? unauthenticated : filesOf(AuditKind.of(entry)))
        .record(entry);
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
      for (AuditFiles files : query.kinds().stream().map(this::filesOf).distinct().toList()) {
        found.addAll(files.search(query));
      }
      if (query.kinds().contains(AuditKind.CHANGE)) {
        found.addAll(unauthenticated.search(query));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the audit log can't be read", e);
    }
    return query.choose(found.stream());
  }

  private AuditFiles filesOf(AuditKind kind) {
    return switch (kind) {
      case CHANGE -> users;
      case LOGIN -> logins;
      case SERVER, ALERT -> cluster;
    };
  }
}
