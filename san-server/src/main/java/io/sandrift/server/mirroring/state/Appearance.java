package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.util.Map;

/**
 * The name, the labels and the protection that a volume had in a recovery point. Platforms find
 * their disks by the first two, so the promotion of an older point restores them.
 */
public record Appearance(
    VolumeId key, VolumeName name, Map<String, String> labels, boolean isProtected) {

  /** More than the JSON of a key, a name and the fields' names takes. */
  private static final int FIXED_BYTES = 200;

  public Appearance {
    labels = new Labels(labels).values();
  }

  /** An estimate of its size in the mirror's record. */
  int storedBytes() {
    return FIXED_BYTES + new Labels(labels).json().toString().length();
  }
}
