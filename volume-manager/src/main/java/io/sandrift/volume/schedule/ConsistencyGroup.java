package io.sandrift.volume.schedule;

import io.sandrift.volume.catalog.Labels;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A set of volumes that schedules capture at the same instant, because their data are useful only
 * together: those with the same label {@code consistency-group}, or else the disks of one Proxmox
 * guest.
 *
 * @param label the label that its volumes share, as {@code key=value}
 */
public record ConsistencyGroup(String label) {

  private static final String GROUP = "consistency-group";
  private static final String GUEST = "proxmox/guest";

  /** Disks from before version 0.8 have their guest only in a name such as vm-100-disk-0. */
  private static final String DISK_NAME = "proxmox/name";

  private static final Pattern GUEST_IN_NAME = Pattern.compile("-([0-9]+)-");

  /** The group of a volume with these labels; empty if it is in none. */
  public static Optional<ConsistencyGroup> of(Labels labels) {
    Map<String, String> values = labels.values();
    Matcher guest = GUEST_IN_NAME.matcher(values.getOrDefault(DISK_NAME, ""));
    return named(GROUP, values.getOrDefault(GROUP, ""))
        .or(() -> named(GUEST, values.getOrDefault(GUEST, guest.find() ? guest.group(1) : "")));
  }

  private static Optional<ConsistencyGroup> named(String key, String value) {
    return value.isEmpty()
        ? Optional.empty()
        : Optional.of(new ConsistencyGroup(key + "=" + value));
  }
}
