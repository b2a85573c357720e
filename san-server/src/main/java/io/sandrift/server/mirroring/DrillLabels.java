package io.sandrift.server.mirroring;

import io.sandrift.volume.catalog.Labels;
import java.util.HashMap;
import java.util.Map;

/**
 * The labels of a drill's clones: their volumes' labels, with a prefix before each key. A platform
 * that is told the prefix finds the clones. Whatever selects the real volumes by a label doesn't,
 * even after a promotion; a mirror's selector can't consist of negations alone. The Proxmox plugin
 * knows the prefix too.
 */
final class DrillLabels {

  /** Its value is the name of the tested mirror. */
  static final String KEY = "mirror-test";

  private static final String PREFIX = KEY + "/";

  private DrillLabels() {}

  /**
   * @throws IllegalArgumentException if the prefix makes the labels too long
   */
  static Labels ofClone(String mirror, Labels ofVolume) {
    Map<String, String> labels = new HashMap<>();
    labels.put(KEY, mirror);
    ofVolume.values().forEach((key, value) -> labels.put(PREFIX + key, value));
    return new Labels(labels);
  }
}
