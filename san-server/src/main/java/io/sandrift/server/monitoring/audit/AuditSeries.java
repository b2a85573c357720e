package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;

/**
 * A part of a server's audit log that has its own files and sequence numbers. Each source of
 * entries has one, so that a flood from one source can't push out the entries of the others.
 */
public enum AuditSeries {
  /** Changes that users have requested. */
  CHANGES("audit", AuditTrail.FILES),
  /** Changes that were requested without a valid token. */
  UNAUTHENTICATED("strangers", 2),
  /** Refused logins. */
  LOGINS("logins", 2),
  /** Alerts, and servers that joined or left. Every server records most of these. */
  EVENTS("cluster", 2);

  final String fileName;
  final int files;

  AuditSeries(String fileName, int files) {
    this.fileName = fileName;
    this.files = files;
  }

  static AuditSeries of(JsonNode entry) {
    return AuditJson.isUnauthenticated(entry) ? UNAUTHENTICATED : of(AuditKind.of(entry)).get(0);
  }

  /** The series that have entries of that kind. */
  static List<AuditSeries> of(AuditKind kind) {
    return switch (kind) {
      case CHANGE -> List.of(CHANGES, UNAUTHENTICATED);
      case LOGIN -> List.of(LOGINS);
      case SERVER, ALERT -> List.of(EVENTS);
    };
  }

  /** The series' name in entries. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
