package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.ClientDistribution;
import io.sandrift.server.iscsi.RefusalListener;
import io.sandrift.server.iscsi.SessionWatcher;
import io.sandrift.server.iscsi.TargetGuard;
import io.sandrift.server.iscsi.TargetServices;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.session.CommandMeter;

/**
 * Connects the iSCSI target server to the parts that are created after it. The portals open before
 * this server has joined the cluster; until then, it serves all logins itself.
 */
record NodeTargetServices(ServerId self, LateParts late) implements TargetServices {

  @Override
  public TargetGuard guard() {
    return late.guard.get();
  }

  @Override
  public int portalGroup() {
    return PortalGroup.of(self);
  }

  @Override
  public SessionWatcher watcher() {
    return late.qos.get();
  }

  @Override
  public CommandMeter meter() {
    return late.commands.get();
  }

  @Override
  public ClientDistribution distribution() {
    return late.loginRouting.find().orElse(ClientDistribution.NONE);
  }

  @Override
  public RefusalListener refusals() {
    return late.refusals.find().orElse((client, initiator, target, reason) -> {});
  }

  @Override
  public void wasColdReset(String target) {
    late.resets.get().broadcast(target);
  }
}
