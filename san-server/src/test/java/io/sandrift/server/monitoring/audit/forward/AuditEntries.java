package io.sandrift.server.monitoring.audit.forward;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.volume.api.audit.AuditStatusView;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** Writes numbered changes to an audit log, and reads their numbers back. */
final class AuditEntries {
  static final Instant NOON = Instant.parse("2026-11-21T12:00:00Z");

  private AuditEntries() {}

  static ObjectNode change(int number) {
    return Json.MAPPER
        .createObjectNode()
        .put("at", NOON.plusSeconds(number).toString())
        .put("user", "ann")
        .put("request", "PUT /" + number)
        .put("number", number);
  }

  static void record(AuditTrail trail, int first, int last) {
    range(first, last).forEach(number -> trail.record(change(number)));
  }

  static List<Integer> range(int first, int last) {
    return IntStream.rangeClosed(first, last).boxed().toList();
  }

  static List<Integer> field(List<JsonNode> entries, String name) {
    return entries.stream().map(entry -> entry.path(name).asInt()).toList();
  }

  /** Runs a sender until its destination has everything. */
  static void drain(AuditSender sender) {
    for (int run = 0; run < 100; run++) {
      sender.run();
      if (sender.progress().state().is(AuditStatusView.State.OK)) {
        return;
      }
    }
    throw new AssertionError("not drained: " + sender.progress());
  }
}
