package io.sandrift.server.node;

import io.sandrift.load.ensemble.ConnectionGate;
import io.sandrift.server.balance.BalanceAgent;
import io.sandrift.server.balance.EmptyVolumeLocalizer;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.hosting.ColdResets;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.TargetSearch;
import io.sandrift.server.hosting.idle.IdleVolumes;
import io.sandrift.server.hosting.trash.TrashSpace;
import io.sandrift.server.iscsi.ClientDistribution;
import io.sandrift.server.iscsi.RefusalListener;
import io.sandrift.server.iscsi.TargetGuard;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.session.CommandMeter;
import io.sandrift.server.monitoring.alert.Alerts;
import io.sandrift.server.replication.ResyncThrottle;
import io.sandrift.server.replication.disks.DiskClasses;
import io.sandrift.server.replication.reconcile.Reconciler;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts of one server that earlier parts call, in the order in which the start creates them.
 * These are all cycles in the server's wiring; everything else is a plain constructor argument.
 * Safe for all threads.
 */
final class LateParts {
  private final List<Late<?>> all = new ArrayList<>();

  final Late<ConnectionGate.Check> catalogCheck = declare("the catalog check");
  final Late<ColdResets> resets = declare("the broadcast of cold resets");
  final Late<TargetGuard> guard = declare("the targets' access control");
  final Late<Qos> qos = declare("QoS");
  final Late<DiskClasses> diskClasses = declare("the disk classes");
  final Late<CommandMeter> commands = declare("the command metrics");
  final Late<Hosting> hosting = declare("the hosting of volumes");
  final Late<TrashSpace> trash = declare("the trash's space");
  final Late<IdleVolumes> idle = declare("the opening of idle volumes");
  final Late<TargetSearch> targetSearch = declare("the search for new targets");
  final Late<ResyncThrottle> resyncThrottle = declare("the resync throttle");
  final Late<Reconciler> reconciler = declare("the reconciler");
  final Late<EmptyVolumeLocalizer> localizer = declare("the localizer of empty volumes");
  final Late<BalanceAgent> balanceAgent = declare("the balance agent");
  final Late<NodeQueries> queries = declare("the cluster queries");
  final Late<RefusalListener> refusals = declare("the audit of refused logins");
  final Late<Alerts> alerts = declare("the alerts");

  /** Set once this server is a member, for what distribution knows about the servers. */
  final Late<Distribution> distribution = declare("client distribution");

  /** The same object, set once it has started and can route logins. */
  final Late<ClientDistribution> loginRouting = declare("the routing of logins");

  private <T> Late<T> declare(String name) {
    Late<T> holder = new Late<>(name);
    all.add(holder);
    return holder;
  }

  /** Fails the start if a part is missing, which is a bug. */
  void requireAll() {
    List<String> missing =
        all.stream().filter(holder -> holder.find().isEmpty()).map(Late::name).toList();
    if (!missing.isEmpty()) {
      throw new IllegalStateException("the start has not connected " + String.join(", ", missing));
    }
  }
}
