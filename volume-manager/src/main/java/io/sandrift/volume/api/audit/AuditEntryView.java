package io.sandrift.volume.api.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the audit log.
 *
 * @param server the server that was asked, or that the entry is about
 * @param subject the identity provider's id of a person who has signed in there
 * @param from the address that the request came from
 * @param trace what all servers' log lines about it have in common; the answer's header Trace-Id
 * @param action method and route; or login refused, server joined, server stopped, server lost,
 *     server returned, server replaced, alert raised, alert cleared
 * @param target the values of the route's variables
 * @param body what was sent, without secrets
 * @param detail why it was refused; empty if it wasn't
 * @param description the summary, with the route of a change in plain language
 * @param summary what happened, in one line
 * @param initiator of a login
 * @param count how many logins the entry stands for
 * @param severity of an alert: warning or critical
 * @param id of an event that every server keeps
 * @param series changes, unauthenticated, logins or events
 * @param sequence its number in its series, at the server that recorded it
 */
public record AuditEntryView(
    Instant at,
    String server,
    String user,
    @Nullable String subject,
    @Schema(values = {"anyone", "viewer", "operator", "admin"}) String role,
    String from,
    String trace,
    String action,
    String target,
    @Schema(values = {"done", "refused", "failed"}) String outcome,
    int status,
    String request,
    String body,
    String detail,
    @Schema(values = {"change", "login", "server", "alert"}) @Nullable String kind,
    @Nullable String description,
    @Nullable String summary,
    @Nullable List<String> volumes,
    @Nullable List<Change> changes,
    @Nullable String initiator,
    @Nullable Long count,
    @Nullable String severity,
    @Nullable String id,
    @Nullable String series,
    @Nullable Long sequence) {

  /**
   * A value that a request has changed.
   *
   * @param from null if it was added
   * @param to null if it was removed
   */
  public record Change(String field, @Nullable JsonNode from, @Nullable JsonNode to) {}
}
