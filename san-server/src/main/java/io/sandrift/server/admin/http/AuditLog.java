package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.server.monitoring.audit.AuditQuery;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.monitoring.audit.RefusedLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Writes the admin API's requests to this server's {@link AuditTrail}. Safe for all threads. */
public final class AuditLog {
  private final AuditTrail trail;

  /**
   * @throws IOException if the directory isn't there and can't be made
   */
  public AuditLog(Path directory) throws IOException {
    this(directory, AuditTrail.DEFAULT_FILE_BYTES);
  }

  /** As above, with the size at which files are rotated. */
  public AuditLog(Path directory, long maxFileBytes) throws IOException {
    this.trail = new AuditTrail(directory, maxFileBytes);
  }

  /** Where entries of all kinds are written. */
  public AuditTrail trail() {
    return trail;
  }

  /** A read request is recorded only if its token was refused, and counts as a login. */
  void record(AuditEntry entry) {
    if (entry.action().startsWith("GET ")) {
      trail.refused(
          new RefusedLogin(
              entry.at(),
              entry.server(),
              entry.caller().address(),
              "",
              "the admin API",
              entry.detail()));
    } else {
      trail.record(entry.view());
    }
  }

  public List<JsonNode> newest(AuditQuery query) {
    trail.flush(Instant.now());
    return trail.newest(query);
  }
}
