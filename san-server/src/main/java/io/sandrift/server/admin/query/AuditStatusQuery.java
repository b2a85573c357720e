package io.sandrift.server.admin.query;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.server.monitoring.audit.forward.AuditForwarding;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.audit.AuditStatusView;

/**
 * Asks the running servers how far they have forwarded and copied their audit logs. Safe for all
 * threads that may block.
 */
public final class AuditStatusQuery {
  private static final String TOPIC = "admin.audit-status";

  private final AuditForwarding forwarding;
  private final ServerStatus status;
  private final PeerQueries peers;

  public AuditStatusQuery(AuditForwarding forwarding, ServerStatus status, PeerQueries peers) {
    this.forwarding = forwarding;
    this.status = status;
    this.peers = peers;
    peers.serve(TOPIC, (from, question) -> AnswerJson.write(forwarding.status()));
  }

  public AuditStatusView ofCluster() {
    GatheredReplies replies =
        GatheredReplies.ask(status, peers, TOPIC, JsonNodeFactory.instance.objectNode());
    return new AuditStatusView(
        forwarding.copySetting().isEnabled(),
        replies.views(AuditStatusView.Server.class),
        replies.missingServers());
  }
}
