package io.sandrift.deploy.linux;

import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Reads and edits the files of open-iscsi's database directly, where iscsiadm can't do what is
 * needed.
 *
 * <p>An iface is an open-iscsi record that holds, among other things, an initiator name. An iSCSI
 * discovery binds every target that it finds to every iface whose transport is tcp, instead of to
 * the default iface. Sandrift's ifaces therefore name no transport. A discovery then skips them,
 * and their node records still get the transport tcp. iscsiadm can't create such an iface in one
 * step.
 */
final class IscsiRecords {

  /** Distributions choose one of these when they build open-iscsi. */
  private static final List<String> DATABASES = List.of("etc/iscsi", "var/lib/iscsi");

  private static final Pattern OWN_IFACE = Pattern.compile("sandrift-(host-)?[0-9a-f]{20}");
  private static final Pattern TRANSPORT = Pattern.compile("(?m)^iface\\.transport_name\\b.*\\n?");

  private static final Pattern OWNER = Pattern.compile("(?m)^# For (\\S+) (\\S*)$");

  /**
   * The disk that an iface was made for. Volumes of two clusters may have the same target.
   *
   * @param wwid empty if it isn't known
   */
  record Owner(String target, String wwid) {

    static Owner of(Login login) {
      return new Owner(login.target(), login.wwid());
    }
  }

  private interface Step {
    void run(Path directory) throws IOException;
  }

  private final Host host;

  IscsiRecords(Host host) {
    this.host = host;
  }

  void writeIface(String iface, String initiator, Owner owner) {
    if (directories("ifaces").isEmpty()) {
      throw HostFailure.permanent(
          "open-iscsi has neither /etc/iscsi/ifaces nor /var/lib/iscsi/ifaces; mount its database at one of these");
    }
    String text =
        """
        # Written by Sandrift. It names no transport, so that discoveries don't use it.
        # For %s %s
        iface.iscsi_ifacename = %s
        iface.initiatorname = %s
        """
            .formatted(owner.target(), owner.wwid(), iface, initiator);
    inEach(
        "ifaces",
        directory ->
            DurableFiles.replacePrivate(
                directory.resolve(iface), text.getBytes(StandardCharsets.ISO_8859_1), null));
  }

  /** Empty for an iface that a version up to 0.4 has made. */
  Optional<Owner> ownerOf(String iface) {
    List<MatchResult> notes = new ArrayList<>();
    inEach(
        "ifaces",
        directory -> OWNER.matcher(text(directory.resolve(iface))).results().forEach(notes::add));
    return notes.stream().findFirst().map(note -> new Owner(note.group(1), note.group(2)));
  }

  boolean hasIface(String iface) {
    return directories("ifaces").stream().anyMatch(each -> Files.exists(each.resolve(iface)));
  }

  /**
   * Copies an iface to each database with node records. The upgrade to Debian 13 moves only these,
   * and without the iface, iscsiadm refuses every command about its records and sessions.
   */
  void restoreIface(String iface) {
    inEach(
        "nodes",
        nodes -> {
          Path wanted = nodes.resolveSibling("ifaces").resolve(iface);
          for (Path directory : directories("ifaces")) {
            String text = text(directory.resolve(iface));
            if (!text.isEmpty() && Files.notExists(wanted)) {
              Files.createDirectories(nodes.resolveSibling("ifaces"));
              DurableFiles.replacePrivate(wanted, text.getBytes(StandardCharsets.ISO_8859_1), null);
            }
          }
        });
  }

  void deleteIface(String iface) {
    inEach("ifaces", directory -> Files.deleteIfExists(directory.resolve(iface)));
  }

  /** Takes the transport out of the ifaces that versions up to 0.4 have made. */
  void hideIfaces() {
    inEach(
        "ifaces",
        directory -> {
          for (String name : names(directory)) {
            String text = OWN_IFACE.matcher(name).matches() ? text(directory.resolve(name)) : "";
            if (TRANSPORT.matcher(text).find()) {
              DurableFiles.replacePrivate(
                  directory.resolve(name),
                  TRANSPORT.matcher(text).replaceAll("").getBytes(StandardCharsets.ISO_8859_1),
                  null);
            }
          }
        });
  }

  /** The targets that have a node record with this iface. */
  List<String> targetsOf(String iface) {
    List<String> targets = new ArrayList<>();
    inEach(
        "nodes",
        directory -> {
          for (String target : names(directory)) {
            for (Path record : filesAt(directory.resolve(target))) {
              if (text(record).lines().anyMatch(("iface.iscsi_ifacename = " + iface)::equals)) {
                targets.add(target);
              }
            }
          }
        });
    return targets.stream().distinct().toList();
  }

  /** Puts a secret into a target's records, since all users can read iscsiadm's arguments. */
  void fillIn(String target, String placeholder, String secret) {
    inEach(
        "nodes",
        directory -> {
          for (Path record : filesAt(directory.resolve(target))) {
            String text = text(record);
            if (text.contains(placeholder)) {
              // In place, since iscsiadm would take a temporary file for a record.
              Files.writeString(
                  record, text.replace(placeholder, secret), StandardCharsets.ISO_8859_1);
            }
          }
        });
  }

  private void inEach(String kind, Step step) {
    for (Path directory : directories(kind)) {
      try {
        step.run(directory);
      } catch (IOException e) {
        throw HostFailure.temporary("could not use open-iscsi's files in " + directory + ": " + e);
      }
    }
  }

  private List<Path> directories(String kind) {
    Path root = host.rootOf("iscsid");
    return DATABASES.stream()
        .map(each -> root.resolve(each).resolve(kind))
        .filter(Files::isDirectory)
        .toList();
  }

  private static List<Path> filesAt(Path path) {
    return Files.isRegularFile(path)
        ? List.of(path)
        : names(path).stream().flatMap(name -> filesAt(path.resolve(name)).stream()).toList();
  }

  /** Other programs remove records at any time. */
  private static List<String> names(Path directory) {
    String[] names = directory.toFile().list();
    return names == null ? List.of() : List.of(names);
  }

  private static String text(Path file) throws IOException {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) {
      return "";
    }
  }
}
