package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;

/**
 * A volume of a mirror at this site.
 *
 * @param key identifies it at both sites: the id that it has at the site where it joined
 * @param saveAs the snapshot that must save its data before the mirror overwrites them, because
 *     they are a user's; empty if there is nothing to save
 */
public record MirroredVolume(VolumeId key, VolumeId id, String saveAs) {

  public MirroredVolume savingAs(String snapshot) {
    return new MirroredVolume(key, id, snapshot);
  }
}
