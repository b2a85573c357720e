package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.node.setup.ClusterDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;

/**
 * The keys of the cluster's encrypted disks. They are stored in ZooKeeper and on every machine, and
 * are synchronised in both directions, so one surviving machine is enough to keep them. No key is
 * ever deleted.
 *
 * @param keys the first one encrypts new disks
 * @param holders the numbers of the machines that have stored all the keys
 */
public record DiskKeys(List<String> keys, Set<Integer> holders) {
  private static final String KEY = "disk-keys";
  private static final DiskKeys NONE = new DiskKeys(List.of(), Set.of());

  public DiskKeys {
    keys = valid(keys);
  }

  /** Whether this machine's cluster encrypts disks. */
  public static boolean exist(ClusterDirectory directory) {
    return Files.exists(file(directory));
  }

  /** Returns the keys that this machine has stored. */
  public static List<String> stored(ClusterDirectory directory) throws IOException {
    // Root reads this in the server's directory, and shares what it finds.
    if (!Files.isRegularFile(file(directory), LinkOption.NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (InputStream in = Files.newInputStream(file(directory), LinkOption.NOFOLLOW_LINKS)) {
      return valid(
          new String(in.readNBytes(JoinMessages.MAX_BYTES), StandardCharsets.US_ASCII)
              .lines()
              .toList());
    }
  }

  private static List<String> valid(List<String> keys) {
    return keys.stream().filter(key -> key.matches("[0-9a-f]{64}")).toList();
  }

  /**
   * Adds keys in ZooKeeper, and returns what it has then. Blocks.
   *
   * @param needsOne whether to make a key if there is none
   */
  public static DiskKeys share(CuratorFramework zookeeper, List<String> keys, boolean needsOne) {
    return update(
        zookeeper,
        known ->
            known.with(
                needsOne && valid(keys).isEmpty() && known.keys.isEmpty()
                    ? List.of(Secrets.random(32))
                    : keys));
  }

  /** Makes a machine's file and ZooKeeper equal. Only its member calls this. Blocks. */
  static void synchronize(CuratorFramework zookeeper, ClusterDirectory directory, int machine)
      throws IOException {
    List<String> own = stored(directory);
    DiskKeys all = share(zookeeper, own, false);
    if (!all.keys.equals(own)) {
      directory.write(file(directory), String.join("\n", all.keys) + "\n");
    }
    if (!all.keys.isEmpty() && !all.holders.contains(machine)) {
      update(zookeeper, now -> now.keys.equals(all.keys) ? now.heldBy(machine) : now);
    }
  }

  /** Notes that the administrator has a copy of these keys. */
  public static void noteSaved(ClusterDirectory directory, List<String> keys) throws IOException {
    if (keys.containsAll(stored(directory))) {
      directory.write(savedMark(directory), "");
    }
  }

  /** Returns a warning if this machine's system disk has the only copy of the keys. */
  public static Optional<String> risk(ClusterDirectory directory) {
    return exist(directory)
            && directory.seats().size() == 1
            && Files.notExists(savedMark(directory))
        ? Optional.of(
            "only one system disk has the key of the encrypted disks, and all data would be lost with it; add a machine, or keep the output of 'sandrift disk key' elsewhere")
        : Optional.empty();
  }

  private static DiskKeys update(CuratorFramework zookeeper, UnaryOperator<DiskKeys> change) {
    return RosterZnodes.table(zookeeper, KEY, DiskKeys.class)
        .update(
            KEY,
            found ->
                Optional.of(change.apply(found.orElse(NONE))).filter(its -> !its.keys.isEmpty()))
        .orElse(NONE);
  }

  private DiskKeys with(List<String> more) {
    return keys.containsAll(valid(more))
        ? this
        : new DiskKeys(Stream.concat(keys.stream(), more.stream()).distinct().toList(), Set.of());
  }

  private DiskKeys heldBy(int machine) {
    return new DiskKeys(
        keys, Stream.concat(holders.stream(), Stream.of(machine)).collect(Collectors.toSet()));
  }

  private static Path file(ClusterDirectory directory) {
    return directory.path().resolve(KEY);
  }

  private static Path savedMark(ClusterDirectory directory) {
    return directory.path().resolve(KEY + ".saved");
  }

  @Override
  public String toString() {
    return "the disk keys";
  }
}
