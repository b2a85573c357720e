package io.sandrift.deploy.devices;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Finds out what block devices hold, and whether they are in use. Writes nothing. */
public record DeviceScan(DiskPrograms tools, BootFiles files) {
  static final String MOUNTED = "it is in use, mounted at ";

  private static final String COLUMNS =
      "NAME,TYPE,SIZE,RO,ZONED,TRAN,VENDOR,MODEL,SERIAL,MOUNTPOINT,PARTUUID,WWN,LABEL";
  private static final int SAMPLE_BYTES = 16 << 20;

  /** All whole devices. Remote ones aren't read, since they may never answer. */
  public List<Device> all() throws IOException {
    List<Device> found = new ArrayList<>();
    for (JsonNode node : list()) {
      // Card readers and unused loop devices have no size either.
      if (node.path("size").asLong() > 0 || kindOf(node) == Device.Kind.INTERNAL) {
        found.add(inspect(node, kindOf(node) == Device.Kind.REMOTE ? "it is a network disk" : ""));
      }
    }
    return found;
  }

  /** The local devices that Sandrift has formatted, unless they are in use in another way. */
  List<Device> formatted() throws IOException {
    Map<String, Device> found = new TreeMap<>();
    for (JsonNode whole : list()) {
      for (JsonNode node :
          kindOf(whole) == Device.Kind.REMOTE ? List.<JsonNode>of() : tree(whole).toList()) {

        if (labelOf(node).startsWith(FormattedDisk.PREFIX)) {
          found.put(text(node, "name"), inspect(node, ""));
        }
      }
    }
    List<FormattedDisk> known = files.disks();
    return found.values().stream()
        .filter(device -> device.ownSignature().isPresent())
        .filter(
            device -> device.use().isEmpty() || known.stream().anyMatch(disk -> disk.isOn(device)))
        .toList();
  }

  /** Where udev knows the labels, no foreign device is touched, which might hang. */
  private String labelOf(JsonNode node) {
    if (!tools.host().list("/run/udev/data").isEmpty()) {
      return text(node, "label");
    }
    try {
      return signatures(text(node, "name")).stream()
          .map(Device.Signature::label)
          .collect(Collectors.joining());
    } catch (IOException unreadable) {
      return "";
    }
  }

  public Device named(String path) throws IOException {
    JsonNode node =
        tools.succeeds("test", "-b", path) ? list(path).path(0) : MissingNode.getInstance();
    if (node.isMissingNode()) {
      throw new CommandFailure(
          ExitCode.CONFLICT, path + " is no block device of this machine; 'lsblk' lists them");
    }
    return inspect(
        node, text(node, "vendor").equalsIgnoreCase("sandrift") ? "it is a Sandrift volume" : "");
  }

  private JsonNode list(String... paths) throws IOException {
    String[] command =
        Stream.concat(
                Stream.of("lsblk", "--json", "--bytes", "--paths", "--output", COLUMNS),
                Stream.of(paths))
            .toArray(String[]::new);
    return Json.MAPPER.readTree(tools.run(command)).path("blockdevices");
  }

  private Device inspect(JsonNode node, String obstacle) {
    String path = text(node, "name");
    long bytes = node.path("size").asLong();
    List<String> parts = tree(node).skip(1).map(each -> text(each, "name")).distinct().toList();
    List<Device.Signature> signatures = new ArrayList<>();
    boolean hasBytes = true;
    String use = obstacle.isEmpty() ? unfitness(node) : obstacle;
    if (use.isEmpty()) {
      try {
        for (JsonNode each : tree(node).filter(its -> !isOwnMapping(its)).toList()) {
          signatures.addAll(signatures(text(each, "name")));
        }
        use = useOf(node, signatures);
        hasBytes = !use.isEmpty() || !signatures.isEmpty() || hasBytes(path, bytes);
      } catch (IOException e) {
        use = "it can't be read: " + e.getMessage();
      }
    }
    return new Device(
        path,
        bytes,
        text(node, "model"),
        text(node, "serial"),
        kindOf(node),
        !isLocalOnly(node) || kindOf(node) == Device.Kind.REMOTE,
        parts,
        use,
        signatures,
        hasBytes);
  }

  private boolean isLocalOnly(JsonNode node) {
    if (text(node, "tran").equals("nvme")) {
      // A namespace that several controllers can reach belongs to its subsystem, which has no
      // transport. Cloud volumes don't show whether they are shared.
      String name = text(node, "name").replaceFirst(".*/", "");
      return tools.host().read("/sys/block/" + name + "/device/transport").isPresent()
          && !text(node, "model").matches("Amazon Elastic.*|nvme_card-pd|MSFT NVMe Accel.*");
    }
    return text(node, "tran").matches("sata|ata|usb") || text(node, "type").equals("loop");
  }

  private static String unfitness(JsonNode node) {
    if (node.path("size").asLong() == 0) {
      return "Linux gives it no size; if it has sectors of 520 or 528 bytes, 'sg_format --format --size=512' converts it";
    }
    return text(node, "zoned").equals("host-managed")
        ? "it is zoned, and takes only sequential writes"
        : "";
  }

  private Device.Kind kindOf(JsonNode node) {
    String name = text(node, "name").replaceFirst(".*/", "");
    String device = "/sys/block/" + name + "/device/";
    boolean isOnFabric =
        name.startsWith("nvme")
            && Stream.concat(Stream.of("."), tools.host().list(device).stream())
                .flatMap(
                    controller -> tools.host().read(device + controller + "/transport").stream())
                .anyMatch(transport -> !transport.equals("pcie"));
    if (isOnFabric
        || text(node, "tran").matches("iscsi|fc|fcoe|srp")
        || text(node, "vendor").equalsIgnoreCase("sandrift")
        || name.matches("(nbd|rbd|drbd).*")) {
      return Device.Kind.REMOTE;
    }
    // Linux calls drives in hot-plug bays removable, so only the transport tells.
    return text(node, "type").equals("disk")
            && name.matches("(sd|vd|xvd|ubd|nvme).*")
            && !text(node, "tran").matches("usb|sbp")
        ? Device.Kind.INTERNAL
        : Device.Kind.OTHER;
  }

  private String useOf(JsonNode node, List<Device.Signature> signatures) throws IOException {
    Set<String> names = new HashSet<>();
    for (JsonNode each : tree(node).toList()) {
      String mount = text(each, "mountpoint");
      if (!mount.isEmpty()) {
        return mount.equals("[SWAP]") ? "it is in use as swap space" : MOUNTED + mount;
      }
      names.addAll(List.of(resolved(text(each, "name")), "PARTUUID=" + text(each, "partuuid")));
    }
    Optional<JsonNode> holder =
        tree(node)
            .skip(1)
            .filter(each -> !text(each, "type").equals("part") && !isOwnMapping(each))
            .findFirst();
    if (holder.isPresent()) {
      return "it is in use by " + text(holder.get(), "name");
    }
    if (isSet(node, "ro")) {
      return "it is read-only";
    }
    signatures.forEach(
        each -> names.addAll(List.of("UUID=" + each.uuid(), "LABEL=" + each.label())));
    for (String source : files.foreignSources()) {
      if (names.contains(resolved(source))) {
        return "/etc/fstab or /etc/crypttab has a line for it, with " + source;
      }
    }
    // An unlocked disk of Sandrift's is held by its own mapping.
    String top = text(isOwnMapping(node.at("/children/0")) ? node.at("/children/0") : node, "name");
    Optional<String> user = DeviceUsers.find(tools.host(), resolved(top));
    if (user.isPresent()) {
      return "it is in use by " + user.get();
    }
    for (JsonNode other :
        text(node, "wwn").isEmpty() || !text(node, "type").equals("disk")
            ? List.<JsonNode>of()
            : list()) {
      if (!text(other, "name").equals(text(node, "name"))
          && Stream.of("wwn", "serial").allMatch(id -> text(other, id).equals(text(node, id)))) {
        return text(other, "name")
            + " is another path to it; set up multipath, and name that device";
      }
    }
    return "";
  }

  /** Asks the device, since what udev remembers may be out of date. */
  private List<Device.Signature> signatures(String path) throws IOException {
    List<Device.Signature> found = new ArrayList<>();
    for (JsonNode each :
        Json.MAPPER.readTree(tools.run("wipefs", "--no-act", "--json", path)).path("signatures")) {
      found.add(
          new Device.Signature(path, text(each, "type"), text(each, "label"), text(each, "uuid")));
    }
    return found;
  }

  private static boolean hasBytes(String path, long size) throws IOException {
    byte[] sample = new byte[(int) Math.min(size, SAMPLE_BYTES)];
    byte[] zeros = new byte[sample.length];
    try (RandomAccessFile device = new RandomAccessFile(path, "r")) {
      for (long offset : new long[] {0, size - sample.length}) {
        device.seek(offset);
        device.readFully(sample);
        if (!Arrays.equals(sample, zeros)) {
          return true;
        }
      }
    }
    return false;
  }

  private static String resolved(String name) throws IOException {
    return name.startsWith("/dev/") && Files.exists(Path.of(name))
        ? Path.of(name).toRealPath().toString()
        : name;
  }

  private static boolean isOwnMapping(JsonNode node) {
    return text(node, "name")
        .matches("/dev/mapper/" + FormattedDisk.PREFIX + FormattedDisk.UUID_FORM);
  }

  private static Stream<JsonNode> tree(JsonNode node) {
    return Stream.concat(
        Stream.of(node),
        StreamSupport.stream(node.path("children").spliterator(), false).flatMap(DeviceScan::tree));
  }

  private static boolean isSet(JsonNode node, String field) {
    return text(node, field).matches("true|1");
  }

  private static String text(JsonNode node, String field) {
    return node.hasNonNull(field) ? node.path(field).asText().strip() : "";
  }
}
