package io.sandrift.volume.partition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A compact in-memory form of a partition map. Every server keeps the maps of all volumes, and in
 * this form one takes about 400 bytes for 64 partitions on three servers. Equal entries are stored
 * once. Immutable.
 */
public final class PackedMap {
  private final VolumeId volume;
  private final int version;
  private final boolean isReplicated;
  private final List<ServerId> servers;

  /** How many replicas each of the servers has. */
  private final char[] replicaCounts;

  /** For each partition, the index of its entry among the distinct ones. */
  private final char[] entryIndexes;

  /** The epochs of the distinct entries. */
  private final long[] epochs;

  /**
   * For each distinct entry its replicas and its in-sync set, each as a length and indexes of
   * servers; then 1 if it is blank.
   */
  private final char[] lists;

  /**
   * @param shared returns the instance of a server id that all maps share
   */
  PackedMap(PartitionMap map, UnaryOperator<ServerId> shared) {
    volume = map.volume();
    version = map.version();
    Map<PartitionState, Integer> distinct = new LinkedHashMap<>();
    entryIndexes = new char[map.size()];
    // Equal entries of a decoded map are one object, which is quicker to look up.
    IdentityHashMap<PartitionState, Character> seen = new IdentityHashMap<>();

    for (int partition = 0; partition < map.size(); partition++) {
      PartitionState entry = map.entry(partition);
      Character index = seen.get(entry);
      if (index == null) {
        index = indexIn(distinct, entry);
        seen.put(entry, index);
      }
      entryIndexes[partition] = index;
    }
    Map<ServerId, Integer> named = new LinkedHashMap<>();
    lists = pack(distinct.keySet(), named);
    servers = named.keySet().stream().map(shared).toList();
    epochs = new long[distinct.size()];
    replicaCounts = new char[servers.size()];
    int[] uses = uses();
    distinct.forEach(
        (entry, index) -> {
          epochs[index] = entry.epoch();
          for (ServerId server : entry.replicas()) {
            replicaCounts[indexIn(named, server)] += (char) uses[index];
          }
        });
    isReplicated = distinct.keySet().stream().anyMatch(PartitionState::isReplicated);
  }

  public static PackedMap of(PartitionMap map) {
    return new PackedMap(map, UnaryOperator.identity());
  }

  /** The id of its lineage. */
  public VolumeId volume() {
    return volume;
  }

  public int version() {
    return version;
  }

  /** Whether some partition has more than one replica. */
  public boolean isReplicated() {
    return isReplicated;
  }

  /** The servers that hold, or are to hold, some partition; each once. */
  public List<ServerId> servers() {
    return servers;
  }

  public int replicasAt(ServerId server) {
    int index = servers.indexOf(server);
    return index < 0 ? 0 : replicaCounts[index];
  }

  public PartitionMap unpack() {
    List<PartitionState> distinct = distinctEntries();
    List<PartitionState> entries = new ArrayList<>(entryIndexes.length);
    for (char index : entryIndexes) {
      entries.add(distinct.get(index));
    }
    return new PartitionMap(volume, version, entries);
  }

  /** Each entry once, however many partitions have it. */
  public List<PartitionState> distinctEntries() {
    CharBuffer packed = CharBuffer.wrap(lists);
    List<PartitionState> entries = new ArrayList<>(epochs.length);
    for (long epoch : epochs) {
      entries.add(new PartitionState(epoch, nextList(packed), nextList(packed), packed.get() == 1));
    }
    return entries;
  }

  /** How many partitions have each of the {@link #distinctEntries}. */
  public int[] uses() {
    int[] uses = new int[epochs.length];
    for (char index : entryIndexes) {
      uses[index]++;
    }
    return uses;
  }

  /** How many partitions there are. */
  public int size() {
    return entryIndexes.length;
  }

  /** Compares the entries too, since a ZooKeeper restored from a backup uses versions again. */
  public boolean isSameAs(PackedMap other) {
    return volume.equals(other.volume)
        && version == other.version
        && servers.equals(other.servers)
        && Arrays.equals(entryIndexes, other.entryIndexes)
        && Arrays.equals(epochs, other.epochs)
        && Arrays.equals(lists, other.lists);
  }

  private List<ServerId> nextList(CharBuffer packed) {
    ServerId[] list = new ServerId[packed.get()];
    for (int i = 0; i < list.length; i++) {
      list[i] = servers.get(packed.get());
    }
    return List.of(list);
  }

  private static char[] pack(Set<PartitionState> entries, Map<ServerId, Integer> named) {
    StringBuilder packed = new StringBuilder();
    for (PartitionState entry : entries) {
      for (List<ServerId> list : List.of(entry.replicas(), entry.inSync())) {
        packed.append((char) list.size());
        list.forEach(server -> packed.append(indexIn(named, server)));
      }
      packed.append((char) (entry.isBlank() ? 1 : 0));
    }
    return packed.toString().toCharArray();
  }

  /** Gives a new element the next index. */
  private static <T> char indexIn(Map<T, Integer> indexes, T element) {
    Integer known = indexes.putIfAbsent(element, indexes.size());
    return (char) (known == null ? indexes.size() - 1 : known);
  }
}
