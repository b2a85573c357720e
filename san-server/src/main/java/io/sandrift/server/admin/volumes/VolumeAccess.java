package io.sandrift.server.admin.volumes;

import io.sandrift.volume.catalog.VolumeId;

/** Creates and deletes a volume's access list along with the volume. Blocks on ZooKeeper. */
public interface VolumeAccess {

  /** Volumes that have no lists. */
  VolumeAccess NONE =
      new VolumeAccess() {
        @Override
        public void open(VolumeId volume, boolean isOpen) {}

        @Override
        public void forget(VolumeId volume) {}

        @Override
        public boolean isGuarded(VolumeId volume) {
          return false;
        }
      };

  /** The volume was made to be open to everybody, or to be closed. */
  void open(VolumeId volume, boolean isOpen);

  /** Whether its list keeps anybody out, or asks for a secret. */
  boolean isGuarded(VolumeId volume);

  /** The volume was deleted. */
  void forget(VolumeId volume);
}
