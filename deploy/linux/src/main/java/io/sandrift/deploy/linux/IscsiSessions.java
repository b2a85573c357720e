package io.sandrift.deploy.linux;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads the kernel's iSCSI sessions from sysfs. A device's name is never stored: it may be reused.
 */
final class IscsiSessions {

  private static final String SESSIONS = "/sys/class/iscsi_session/";

  /**
   * @param portal the one that the login began at
   * @param device its name below /dev; empty until the kernel has scanned it
   */
  record Session(
      String number,
      String iface,
      String initiator,
      String target,
      String portal,
      String device,
      boolean isUp) {}

  private final Host host;

  IscsiSessions(Host host) {
    this.host = host;
  }

  /** Oldest first. A discovery may have bound any storage to an iface of an earlier version. */
  List<Session> matching(Predicate<String> iface) {
    return host.list(SESSIONS).stream()
        .filter(name -> iface.test(attribute(name, "ifacename")))
        .map(this::session)
        .sorted(Comparator.comparing(session -> Long.parseLong(session.number())))
        .toList();
  }

  /** Whether another device lies on it, or on its multipath map. */
  boolean isHeld(String device) {
    return !host.list("/sys/class/block/" + mapOf(device).orElse(device) + "/holders").isEmpty();
  }

  String wwid(String device) {
    return host.read("/sys/class/block/" + device + "/device/wwid").orElse("");
  }

  /** The multipath map that holds a device. */
  Optional<String> mapOf(String device) {
    return host.list("/sys/class/block/" + device + "/holders").stream()
        .filter(
            holder ->
                host.read("/sys/class/block/" + holder + "/dm/uuid")
                    .orElse("")
                    .startsWith("mpath-"))
        .findAny();
  }

  /** The name of a disk's multipath map, with or without paths. */
  Optional<String> mapNamed(String wwid) {
    String uuid = "mpath-" + wwid.replace("naa.", "3");
    return host.list("/sys/class/block").stream()
        .filter(
            name ->
                name.startsWith("dm-")
                    && host.read("/sys/class/block/" + name + "/dm/uuid")
                        .filter(uuid::equals)
                        .isPresent())
        .findAny()
        .map(this::nameOfMap);
  }

  /** The seconds after which the kernel gives a broken path's commands to another path. */
  int recoverySeconds(Session session) {
    return Integer.parseInt(
        host.read(SESSIONS + "session" + session.number() + "/recovery_tmo").orElse("0"));
  }

  String nameOfMap(String map) {
    return host.read("/sys/class/block/" + map + "/dm/name").orElse(map);
  }

  private Session session(String name) {
    String number = name.substring("session".length());
    String connection = "/sys/class/iscsi_connection/connection" + number + ":0/persistent_";
    String address = host.read(connection + "address").orElse("");
    return new Session(
        number,
        attribute(name, "ifacename"),
        attribute(name, "initiatorname"),
        attribute(name, "targetname"),
        (address.contains(":") ? "[" + address + "]" : address)
            + ":"
            + host.read(connection + "port").orElse(""),
        device(name),
        attribute(name, "state").equals("LOGGED_IN"));
  }

  /** The path is device/targetH:0:0/H:0:0:0/block/NAME. */
  private String device(String session) {
    String directory = SESSIONS + session + "/device/";
    return host.list(directory).stream()
        .filter(name -> name.startsWith("target"))
        .flatMap(
            target ->
                host
                    .list(
                        directory + target + "/" + target.substring("target".length()) + ":0/block")
                    .stream())
        .findAny()
        .orElse("");
  }

  private String attribute(String session, String name) {
    return host.read(SESSIONS + session + "/" + name).orElse("");
  }
}
