package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import java.util.List;

/**
 * Keeps a standby volume's access list in step with that of its source, as the source's newest
 * backup has it. What an administrator has set for the standby itself stays. Safe for all threads;
 * blocks.
 */
record StandbyAccess(BackupContext host, BackupTables tables) {

  void follow(Volume volume, Standby standby, BackupRoot newest) {
    Standby.Inherited last = standby.inherited();
    if (last == null) {
      apply(volume, new StandbyAdoption(host).adopt(volume, newest), newest);
    } else if (newest.sequence() > last.sequence()) {
      // If the newest backup was deleted, the rules of an older one don't return.
      apply(volume, last.rules(), newest);
    }
  }

  /**
   * @param before the rules that the standby has taken from its source so far
   */
  private void apply(Volume volume, List<BackupRoot.Rule> before, BackupRoot newest) {
    List<BackupRoot.Rule> rules = RestoredAccess.inherited(newest, volume.name());
    boolean isOpen = RestoredAccess.grantsAccess(newest, volume.name()) && newest.access().open();
    host.access().change(volume.id(), list -> RestoredAccess.merged(list, before, rules));
    host.access().inherit(volume.id(), isOpen, Precondition.NONE);
    tables.changeStandby(
        volume.id().toString(),
        its -> its.inheriting(new Standby.Inherited(newest.sequence(), rules)));
  }
}
