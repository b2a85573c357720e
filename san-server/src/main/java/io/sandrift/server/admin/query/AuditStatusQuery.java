package io.sandrift.server.admin.query;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.monitoring.audit.forward.AuditForwarding;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.audit.AuditStatusView;
import io.sandrift.volume.text.Words;
import java.util.List;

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
        replies.missingServers().stream().map(this::explained).toList());
  }

  private MissingServer explained(MissingServer missing) {
    String server = missing.server();
    return forwarding.olderServers().contains(new ServerId(server))
        ? new MissingServer(
            server, "server " + server + " is too old to forward or copy its audit log; upgrade it")
        : missing;
  }

  /**
   * @throws Problem 409 if a running server would neither forward nor copy its audit log
   */
  public void requireUpgraded() {
    List<ServerId> older = forwarding.olderServers();
    if (!older.isEmpty()) {
      throw new Problem(
          409,
          "servers of version 0.7 can't forward or copy their audit log; upgrade "
              + Words.listed(older)
              + " first");
    }
  }
}
