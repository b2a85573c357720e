package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.text.ControlCharacters;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The audit log's record of one admin API request and its outcome.
 *
 * @param server the server that received the request
 * @param caller the sender of the request
 * @param trace the id in the request's log lines, on all servers
 * @param action the route, such as {@code POST /v1/servers/{id}/drain}
 * @param target the values of the route's variables
 * @param request method, path and query, as they were sent, without secrets
 * @param body the body's JSON, without secrets; empty if there was none
 * @param volumes the names of the volumes that the request concerns
 * @param status the answer's HTTP status
 * @param detail why it was refused; empty if it wasn't
 * @param changes see {@code JsonDiff}; null if the route doesn't report them
 */
record AuditEntry(
    Instant at,
    String server,
    Caller caller,
    Trace trace,
    String action,
    String target,
    String request,
    String body,
    List<String> volumes,
    int status,
    String detail,
    @Nullable JsonNode changes) {

  static AuditEntry of(Instant at, String server, Exchange exchange, int status, String detail) {
    return new AuditEntry(
        at,
        server,
        exchange.caller(),
        exchange.trace(),
        exchange.action(),
        exchange.target(),
        exchange.shownLine(),
        exchange.shownBody(),
        exchange.volumes(status >= 400),
        status,
        detail,
        exchange.changes());
  }

  /** A copy that truncates the fields whose length an unauthenticated caller controls. */
  AuditEntry shortened(String detail) {
    return new AuditEntry(
        at,
        server,
        caller,
        trace,
        action,
        Exchange.shortened(target),
        Exchange.shortened(request),
        body,
        volumes,
        status,
        detail,
        changes);
  }

  ObjectNode view() {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("at", at.toString())
            .put("server", server)
            .put("user", ControlCharacters.escapeLine(caller.name()))
            .put("role", caller.role().toString())
            .put("from", caller.address())
            .put("trace", trace.toString())
            .put("action", action)
            .put("target", ControlCharacters.escapeLine(target))
            .put("outcome", status < 400 ? "done" : status < 500 ? "refused" : "failed")
            .put("status", status)
            .put("request", ControlCharacters.escapeLine(request))
            .put("body", ControlCharacters.escapeLine(body))
            .put("detail", ControlCharacters.escapeLine(detail));
    if (caller.subject() != null) {
      view.put("subject", caller.subject());
    }
    volumes.forEach(view.putArray("volumes")::add);
    return changes == null ? view : view.set("changes", changes);
  }
}
