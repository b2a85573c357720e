package io.sandrift.volume.api.audit;

import io.sandrift.volume.api.MissingServer;
import java.time.Instant;
import java.util.List;

/**
 * The result of a search of the audit log.
 *
 * @param entries the newest first
 * @param missing servers that are absent or were replaced, and of whose logs no copy is complete
 * @param copies the copies that were searched in place of absent servers
 */
public record AuditView(
    List<AuditEntryView> entries, List<MissingServer> missing, List<Copy> copies) {

  /**
   * The copy of a server's audit log at another server.
   *
   * @param completeAt it has all that the server had recorded by then
   */
  public record Copy(String server, String keptBy, Instant completeAt) {}
}
