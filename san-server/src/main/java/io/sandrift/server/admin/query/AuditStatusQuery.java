package io.sandrift.server.admin.query;

import io.sandrift.server.monitoring.audit.forward.AuditForwarding;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.audit.AuditStatusView;

/**
 * Asks the running servers how far they have forwarded and copied their audit logs. Safe for all
 * threads that may block.
 */
public final class AuditStatusQuery {
  private static final Topic<PeerQueries.Nothing, AuditStatusView.Server> TOPIC =
      PeerQueries.topic(
          "admin.audit-status", PeerQueries.Nothing.class, AuditStatusView.Server.class);

  private final AuditForwarding forwarding;
  private final ServerStatus status;
  private final PeerQueries peers;

  public AuditStatusQuery(AuditForwarding forwarding, ServerStatus status, PeerQueries peers) {
    this.forwarding = forwarding;
    this.status = status;
    this.peers = peers;
    peers.serve(TOPIC, (from, question) -> forwarding.status());
  }

  public AuditStatusView ofCluster() {
    GatheredReplies<AuditStatusView.Server> replies =
        GatheredReplies.ask(status, peers, TOPIC, new PeerQueries.Nothing());
    return new AuditStatusView(
        forwarding.copySetting().isEnabled(), replies.views(), replies.missing());
  }
}
