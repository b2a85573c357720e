package io.sandrift.server.node.setup;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives access to the files in the directory {@code cluster.dir}: a machine's keys, its state, and
 * its ZooKeeper member's data.
 *
 * <p>Only its owner can read it. Files are replaced atomically, and belong to that owner even if
 * root writes them. Safe for all threads, if no two write the same file.
 */
public record ClusterDirectory(Path path) {

  private static final int FORMAT = 1;

  private static final String SECRETS =
      "(authority\\.(key|pem)|(machine|group|dashboard)\\.pem|zookeeper(-password|\\.old)?|cluster-secret|disk-keys(\\.saved)?|admin-token|(admin|members|moves)\\.json|keytool-\\d+\\.p12)(\\.new)?";

  /** What an interrupted command, a systemd unit's start or a new file system may have left. */
  private static final String BEFORE_STATE =
      "lost\\+found|.*\\.(lock|log|pid|new)|join-id|before-reset-.*|keytool-\\d+\\.p12";

  private record Seats(List<QuorumMember> seats) {}

  public ClusterDirectory {
    path = path.toAbsolutePath().normalize();
  }

  public static ClusterDirectory of(NodeSettings settings) {
    return new ClusterDirectory(Path.of(settings.get(ServerSettings.CLUSTER_DIR)));
  }

  /** The certificates of the trusted authorities: one, or two during a rotation. */
  public Path trusted() {
    return path.resolve("authority.pem");
  }

  /** The certificate and key of the authority that signs. */
  public Path authority() {
    return path.resolve("authority.key");
  }

  /** This machine's certificate, its authority's, and its key. */
  public Path certificate() {
    return path.resolve("machine.pem");
  }

  /**
   * The same for the shared admin address. It names no machine, so a browser's copy of the
   * authority also accepts it from one that has joined since.
   */
  public Path groupCertificate() {
    return path.resolve("group.pem");
  }

  /** The administrator's own certificate and key, if there are any. */
  public Path dashboardCertificate() {
    return path.resolve("dashboard.pem");
  }

  public Path zookeeperPassword() {
    return path.resolve(ZooKeeperAccess.PASSWORD_FILE);
  }

  /** Exists only if the first server had a {@code cluster.secret-file}. */
  public Path clusterSecret() {
    return path.resolve("cluster-secret");
  }

  /** Valid at this machine's admin API only. */
  public Path adminToken() {
    return path.resolve("admin-token");
  }

  public Path zookeeper() {
    return path.resolve("zookeeper");
  }

  /** The last known configuration. The member also touches it while it serves. */
  public Path membersFile() {
    return path.resolve("members.json");
  }

  private Path stateFile() {
    return path.resolve("machine.json");
  }

  /**
   * Returns empty if the machine is in no cluster, or the directory is another user's.
   *
   * @throws SetupException if the file is damaged, or of a newer version
   */
  public Optional<MachineState> state() throws SetupException {
    if (!Files.exists(stateFile())) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          Json.readStored(Files.readAllBytes(stateFile()), FORMAT, MachineState.class));
    } catch (IOException e) {
      throw new SetupException(
          "%s can't be read (%s); run the version that wrote it, or remove %s and join again"
              .formatted(stateFile(), e.getMessage(), path),
          e);
    }
  }

  public void save(MachineState state) throws IOException {
    write(stateFile(), Json.stored(FORMAT, state));
  }

  /** Returns none if the file can't be read; the running member writes it again. */
  public List<QuorumMember> seats() {
    try {
      return Json.readStored(Files.readAllBytes(membersFile()), FORMAT, Seats.class).seats();
    } catch (IOException e) {
      return List.of();
    }
  }

  public void saveMembers(List<QuorumMember> seats) throws IOException {
    write(membersFile(), Json.stored(FORMAT, new Seats(seats)));
  }

  /** Where the other machines' members take clients. */
  public List<InetSocketAddress> otherMembers(Machine self) {
    return seats().stream()
        .filter(seat -> !seat.address().equals(self.address()) && seat.number() != self.number())
        .map(seat -> new InetSocketAddress(seat.address(), Machine.CLIENT_PORT))
        .toList();
  }

  public void write(Path file, String text) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces a file durably, so that a crash leaves the old one or the new one. */
  public void write(Path file, byte[] bytes) throws IOException {
    DurableFiles.replacePrivate(file, bytes, Files.getOwner(path));
  }

  /** Gives a file to this directory's owner. Doesn't follow a link. */
  public void chownToOwner(Path file) throws IOException {
    Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setOwner(Files.getOwner(path));
  }

  /** Deletes a file or a tree, if it is there. Doesn't follow links. */
  public static void delete(Path tree) throws IOException {
    if (Files.exists(tree, LinkOption.NOFOLLOW_LINKS)) {
      try (Stream<Path> all = Files.walk(tree)) {
        for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(each);
        }
      }
    }
  }

  /** Renames the member's data to {@code zookeeper.old}, in place of any older ones. */
  public void setMemberDataAside() throws IOException {
    if (Files.exists(zookeeper())) {
      Path old = path.resolve("zookeeper.old");
      delete(old);
      DurableFiles.rename(zookeeper(), old);
    }
  }

  /** Deletes the keys, and the member's data, which hold secrets too. Touches no other file. */
  public void erase() throws IOException {
    deleteMatching(SECRETS);
  }

  /** Deletes the entries whose whole name matches a regular expression. */
  public void deleteMatching(String names) throws IOException {
    for (String name : names()) {
      if (name.matches(names)) {
        delete(path.resolve(name));
      }
    }
  }

  /** Lists the mount points that the server adds as disks at its next start, one a line. */
  public Path firstDisksFile() {
    return path.resolve("first-disks");
  }

  /** Names a file that shows this directory to have another purpose. */
  public Optional<String> foreignFile() throws IOException {
    return Files.notExists(path) || Files.exists(stateFile())
        ? Optional.empty()
        : names().stream().filter(name -> !name.matches(BEFORE_STATE)).findFirst();
  }

  private List<String> names() throws IOException {
    try (Stream<Path> entries = Files.list(path)) {
      return entries.map(entry -> entry.getFileName().toString()).toList();
    }
  }
}
