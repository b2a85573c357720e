package io.sandrift.server.monitoring.audit.forward;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.volume.api.audit.AuditStatusView.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns the failures of forwarding and copying a server's audit log into alerts. Pure. */
final class AuditFindings {

  private AuditFindings() {}

  static List<Finding> ofChannel(ServerId server, Progress channel, boolean isAtRisk) {
    List<Finding> findings = new ArrayList<>();
    if (channel.error() != null) {
      findings.add(
          new Finding(
              AlertType.AUDIT_FORWARDING_FAILING,
              "the audit log of server %s doesn't reach channel %s: %s"
                  .formatted(server, channel.name(), channel.error())));
    }
    if (isAtRisk) {
      findings.add(
          new Finding(
              AlertType.AUDIT_BACKLOG_HIGH,
              ("server %s will rotate away audit entries that channel %s hasn't got; repair the"
                      + " receiver, or raise audit.max-size. 'sandrift audit status' shows the cause")
                  .formatted(server, channel.name())));
    }
    return findings;
  }

  static Optional<Finding> ofCopy(ServerId server, Progress copy) {
    return Optional.ofNullable(copy.error())
        .map(
            error ->
                new Finding(
                    AlertType.AUDIT_COPY_FAILING,
                    "new audit entries of server %s have no second copy: %s"
                        .formatted(server, error)));
  }
}
