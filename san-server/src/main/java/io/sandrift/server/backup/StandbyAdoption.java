package io.sandrift.server.backup;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.Znodes;
import java.util.List;

/**
 * Prepares a standby volume of release 0.8 for {@link StandbyAccess}, once. That release didn't
 * record which parts of a standby's access list came from its source, so they are guessed. Safe for
 * all threads; blocks.
 */
record StandbyAdoption(BackupContext host) {

  /**
   * @param newest the source's newest backup
   * @return the rules of the standby's list that count as its source's
   */
  List<BackupRoot.Rule> adopt(Volume volume, BackupRoot newest) {
    boolean wasChanged = wasChanged(volume);
    AccessList list = host.access().of(volume.id());
    // A changed list follows its source too, unless that would open what was closed here.
    if (!wasChanged
        || (RestoredAccess.grantsAccess(newest, volume.name())
            && (list.isOpen() || !newest.access().open()))) {
      host.access().startInheriting(volume.id());
    }
    return presumablyInherited(list, wasChanged, RestoredAccess.inherited(newest, volume.name()));
  }

  /** In a list that was changed, only the rules that allow what the source now denies count. */
  static List<BackupRoot.Rule> presumablyInherited(
      AccessList list, boolean wasChanged, List<BackupRoot.Rule> now) {
    return RestoredAccess.rulesOf(list).stream()
        .filter(
            rule ->
                !wasChanged
                    || (rule.allow()
                        && now.contains(
                            new BackupRoot.Rule(false, rule.initiator(), rule.network()))))
        .toList();
  }

  /** Whether the volume's list was written again after the standby was created. */
  private boolean wasChanged(Volume volume) {
    return Znodes.read(host.zookeeper(), List.of(ZnodeTree.ACCESS.path() + "/" + volume.id()))
        .stream()
        .anyMatch(znode -> znode.getStat().getVersion() > 0);
  }
}
