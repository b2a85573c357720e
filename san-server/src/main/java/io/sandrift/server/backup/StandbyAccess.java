package io.sandrift.server.backup;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.Znodes;
import java.util.List;

/**
 * Keeps a standby volume's access list in step with that of its source, as the source's newest
 * backup has it. What an administrator has set for the standby itself stays. Safe for all threads;
 * blocks.
 */
record StandbyAccess(BackupContext host, BackupTables tables) {

  void follow(Volume volume, Standby standby, BackupRoot newest) {
    Standby.Inherited last = standby.inherited();
    // If the newest backup was deleted, the rules of an older one don't return.
    if (last != null && newest.sequence() <= last.sequence()) {
      return;
    }
    boolean grantsAccess = RestoredAccess.grantsAccess(newest, volume.name());
    List<BackupRoot.Rule> rules = RestoredAccess.inherited(newest, volume.name());
    boolean wasChanged = last == null && wasChanged(volume);
    boolean isOpen = grantsAccess && newest.access().open();
    // A changed list follows its source too, unless that would open what was closed here.
    if (last == null
        && (!wasChanged || (grantsAccess && (!isOpen || host.access().of(volume.id()).isOpen())))) {
      host.access().startInheriting(volume.id());
    }
    host.access()
        .change(
            volume.id(),
            list ->
                RestoredAccess.merged(
                    list,
                    last == null
                        ? RestoredAccess.presumablyInherited(list, wasChanged, rules)
                        : last.rules(),
                    rules));
    host.access().inherit(volume.id(), isOpen, Precondition.NONE);
    tables.changeStandby(
        volume.id().toString(),
        its -> its.inheriting(new Standby.Inherited(newest.sequence(), rules)));
  }

  /** Whether the volume's list was written again after the standby was created. */
  private boolean wasChanged(Volume volume) {
    return Znodes.read(host.zookeeper(), List.of(ZnodeTree.ACCESS.path() + "/" + volume.id()))
        .stream()
        .anyMatch(znode -> znode.getStat().getVersion() > 0);
  }
}
