package io.sandrift.volume.schedule;

import io.sandrift.volume.catalog.Volume;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A set of volumes that schedules capture at the same instant, because their data are useful only
 * together: those with the same label {@code consistency-group}, or else the disks of one Proxmox
 * guest. Tenants choose their labels freely, so a group never crosses the prefix of a user.
 *
 * @param prefix that of the user who may manage its volumes; empty for none
 * @param label the label that its volumes share, as {@code key=value}
 */
public record ConsistencyGroup(String prefix, String label) {

  private static final String GROUP = "consistency-group";
  private static final String GUEST = "proxmox/guest";

  /** Disks from before version 0.8 have their guest only in a name such as vm-100-disk-0. */
  private static final String DISK_NAME = "proxmox/name";

  private static final Pattern GUEST_IN_NAME = Pattern.compile("-([0-9]+)-");

  /**
   * The group of a volume; empty if it is in none.
   *
   * @param prefixes those of all users, of which none begins with another
   */
  public static Optional<ConsistencyGroup> of(Volume volume, List<String> prefixes) {
    Map<String, String> values = volume.labels().values();
    Matcher guest = GUEST_IN_NAME.matcher(values.getOrDefault(DISK_NAME, ""));
    return named(GROUP, values.getOrDefault(GROUP, ""))
        .or(() -> named(GUEST, values.getOrDefault(GUEST, guest.find() ? guest.group(1) : "")))
        .map(
            label ->
                new ConsistencyGroup(
                    prefixes.stream()
                        .filter(volume.name().value()::startsWith)
                        .findAny()
                        .orElse(""),
                    label));
  }

  private static Optional<String> named(String key, String value) {
    return value.isEmpty() ? Optional.empty() : Optional.of(key + "=" + value);
  }
}
