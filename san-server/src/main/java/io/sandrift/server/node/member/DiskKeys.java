package io.sandrift.server.node.member;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.node.setup.ClusterDirectory;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the cluster's encrypted disks. They are stored in ZooKeeper and on every machine, and
 * are synchronised in both directions, so one surviving machine is enough to keep them. A key is
 * deleted only when a {@link DiskKeyRotation} retires it. The methods that take a client block.
 *
 * @param keys the first one encrypts new disks
 * @param holders the numbers of the machines that have stored all the keys
 * @param rotation null if the key was never changed
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DiskKeys(
    List<String> keys, Set<Integer> holders, @Nullable DiskKeyRotation rotation) {
  private static final String KEY = "disk-keys";
  private static final DiskKeys NONE = new DiskKeys(List.of(), Set.of(), null);

  public DiskKeys {
    keys =
        keys.stream()
            .filter(key -> key.matches("[0-9a-f]{64}"))
            .filter(key -> rotation == null || !rotation.hasRetired(key))
            .distinct()
            .sorted(Comparator.comparing(key -> rotation == null || !rotation.leadsTo(key)))
            .toList();
  }

  /** Whether this machine's cluster encrypts disks. */
  public static boolean exist(ClusterDirectory directory) {
    return new DiskKeyFile(directory).exists();
  }

  /** Returns the keys that this machine has stored. */
  public static List<String> stored(ClusterDirectory directory) throws IOException {
    return new DiskKeyFile(directory).read().keys;
  }

  /** Returns the rotation that this machine has stored, without reports. */
  public static Optional<DiskKeyRotation> storedRotation(ClusterDirectory directory)
      throws IOException {
    return Optional.ofNullable(new DiskKeyFile(directory).read().rotation);
  }

  public static DiskKeys read(CuratorFramework zookeeper) {
    return table(zookeeper).read(KEY).orElse(NONE);
  }

  /**
   * Adds keys in ZooKeeper, unless they are retired, and returns what it has then.
   *
   * @param needsOne whether to make a key if there is none
   */
  public static DiskKeys share(CuratorFramework zookeeper, List<String> keys, boolean needsOne) {
    return update(
        zookeeper,
        known -> {
          DiskKeys all = known.with(keys);
          return needsOne && all.keys.isEmpty() ? all.with(List.of(Secrets.random(32))) : all;
        });
  }

  /** Adds what a machine has stored to ZooKeeper, and returns what that has then. */
  public static DiskKeys shareStored(CuratorFramework zookeeper, ClusterDirectory directory)
      throws IOException {
    DiskKeyFile file = new DiskKeyFile(directory);
    DiskKeys own = file.read();
    DiskKeyRotation copy =
        own.rotation != null && file.wasSaved(own.rotation.newKey())
            ? own.rotation.asSaved()
            : own.rotation;
    return update(zookeeper, known -> known.with(own.keys).mergedWith(copy));
  }

  /** Makes a machine's file and ZooKeeper equal. Only its member calls this. */
  static void synchronize(CuratorFramework zookeeper, ClusterDirectory directory, int machine)
      throws IOException {
    DiskKeyFile file = new DiskKeyFile(directory);
    DiskKeys all = shareStored(zookeeper, directory);
    if (all.keys.isEmpty()) {
      return;
    }
    if (!all.toStore().equals(file.read())) {
      file.write(all.toStore());
    }
    if (!all.holders.contains(machine)) {
      update(zookeeper, now -> now.keys.equals(all.keys) ? now.heldBy(machine) : now);
    }
  }

  /**
   * Makes a new key and keeps the old ones, unless another rotation has begun since this was read.
   */
  public DiskKeys beginRotation(CuratorFramework zookeeper, Instant now) {
    String key = Secrets.random(32);
    return update(
        zookeeper,
        known ->
            known.rotationNumber() == rotationNumber()
                ? known.with(List.of(key)).with(DiskKeyRotation.after(known.rotation, key, now))
                : known);
  }

  /**
   * Records the result of a run on one machine, and retires the old keys if it was the last one.
   * Changes nothing if a later rotation has begun.
   *
   * @param newKey the key that the run has given the disks
   * @param oldDisks the server's disks that may still accept another key
   * @param servers all that may have encrypted disks
   */
  public static DiskKeys report(
      CuratorFramework zookeeper,
      String newKey,
      String server,
      Set<String> oldDisks,
      Collection<String> servers,
      Instant now) {
    return update(
        zookeeper,
        known ->
            known.rotation == null || !known.rotation.leadsTo(newKey)
                ? known
                : known.with(
                    known
                        .rotation
                        .withReport(server, oldDisks)
                        .finishedIfDone(servers, known.keys, now)));
  }

  /**
   * Records that a server has got disks with an old key, so that it must run the rotation again.
   */
  public static void reportOldDisks(
      CuratorFramework zookeeper, String server, Set<String> oldDisks) {
    update(
        zookeeper,
        known ->
            known.rotation == null
                ? known
                : known.with(known.rotation.withOldDisks(server, oldDisks)));
  }

  /** Notes that the administrator has a copy of these keys. */
  public static void noteSaved(ClusterDirectory directory, List<String> keys) throws IOException {
    if (keys.containsAll(stored(directory))) {
      new DiskKeyFile(directory).noteSaved(keys);
    }
  }

  /** Returns a warning if this machine's system disk has the only copy of the keys. */
  public static Optional<String> risk(ClusterDirectory directory) {
    return exist(directory)
            && directory.seats().size() == 1
            && !new DiskKeyFile(directory).wasEverSaved()
        ? Optional.of(
            "only one system disk has the key of the encrypted disks, and all data would be lost with it; add a machine, or keep the output of 'sandrift disk key' elsewhere")
        : Optional.empty();
  }

  private static ZnodeTable<DiskKeys> table(CuratorFramework zookeeper) {
    return RosterZnodes.table(zookeeper, KEY, DiskKeys.class);
  }

  private static DiskKeys update(CuratorFramework zookeeper, UnaryOperator<DiskKeys> change) {
    return table(zookeeper)
        .update(
            KEY,
            found ->
                Optional.of(change.apply(found.orElse(NONE))).filter(its -> !its.keys.isEmpty()))
        .orElse(NONE);
  }

  private int rotationNumber() {
    return rotation == null ? 0 : rotation.number();
  }

  /** The part that a machine's file has. */
  private DiskKeys toStore() {
    return new DiskKeys(keys, Set.of(), rotation == null ? null : rotation.withoutReports());
  }

  private DiskKeys mergedWith(@Nullable DiskKeyRotation copy) {
    return copy == null ? this : with(rotation == null ? copy : rotation.mergedWith(copy));
  }

  private DiskKeys with(List<String> more) {
    return changed(Stream.concat(keys.stream(), more.stream()).toList(), rotation);
  }

  private DiskKeys with(DiskKeyRotation next) {
    return changed(keys, next);
  }

  private DiskKeys changed(List<String> nextKeys, @Nullable DiskKeyRotation next) {
    DiskKeys unheld = new DiskKeys(nextKeys, Set.of(), next);
    return unheld.keys.equals(keys) ? new DiskKeys(keys, holders, next) : unheld;
  }

  private DiskKeys heldBy(int machine) {
    return new DiskKeys(
        keys,
        Stream.concat(holders.stream(), Stream.of(machine)).collect(Collectors.toSet()),
        rotation);
  }

  @Override
  public String toString() {
    return "the disk keys";
  }
}
