package io.sandrift.deploy.linux;

import java.util.List;
import java.util.Optional;

/**
 * Connects Sandrift volumes as block devices of a Linux host, and disconnects them. Every method is
 * idempotent.
 */
public interface HostDisks {

  /**
   * A volume that the node is logged in to.
   *
   * @param device its name below /dev; empty while it has none
   * @param isUp whether any of its sessions is connected now
   */
  record Disk(
      String key,
      String initiator,
      String target,
      List<String> portals,
      String device,
      boolean isUp) {

    public String path() {
      if (device.isEmpty()) {
        throw HostFailure.temporary("target " + target + " has no block device at this node yet");
      }
      return "/dev/" + device;
    }
  }

  /** The name under which the node knows a volume. */
  static String keyOf(String volume) {
    return "sandrift-" + ShortHash.of(volume);
  }

  /**
   * Logs in, and returns when the device exists and is the right one.
   *
   * @param secret empty without CHAP
   */
  Disk connect(String key, Login login, String secret);

  /**
   * Repairs the records of earlier versions, so that they don't disturb the machine's other iSCSI
   * storage.
   */
  default void repairOldRecords() {}

  /**
   * Records which disk an earlier version has connected under this key, since that version didn't
   * record it.
   */
  default void claim(String key, Login login) {}

  Optional<Disk> find(String key);

  List<Disk> all();

  /** Has the node read the disk's size again. */
  void rescan(Disk disk);

  /** Ends the sessions, so that all waiting I/O fails. */
  void cutOff(Disk disk);

  /** Writes what is cached, logs out, and removes all traces. */
  void disconnect(String key);
}
