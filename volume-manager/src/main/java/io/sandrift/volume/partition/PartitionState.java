package io.sandrift.volume.partition;

import io.sandrift.load.membership.ServerId;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The replication state of one partition: its epoch, its replicas and its in-sync set, whose first
 * server is the primary. It is one entry of a {@link PartitionMap}.
 *
 * <p>See docs/decisions/0011-replicated-partitions.md.
 *
 * @param epoch 1 or more; each change of this entry adds at least one, and the replicas refuse a
 *     request that carries an older epoch. Each billion in it counts one of the {@linkplain
 *     #losses() losses}
 * @param replicas the servers that are assigned to hold the partition's data, at least one, in
 *     order of preference, without duplicates
 * @param inSync the in-sync set: the replicas that hold every acknowledged write, at least one. It
 *     has an order of its own; the first is the primary
 * @param isBlank whether the partition has never had a primary. Nothing was written or read yet, so
 *     an empty disk is in sync. Only a replicated partition can be blank
 */
public record PartitionState(
    long epoch, List<ServerId> replicas, List<ServerId> inSync, boolean isBlank) {

  /**
   * A loss of writes adds this to the epoch. This way, every version and format that stores epochs
   * also preserves the number of losses.
   */
  private static final long LOSS = 1_000_000_000;

  /** So many epochs are skipped when unsynced writes may be gone, but no acknowledged ones. */
  private static final long GAP = 100;

  public PartitionState {
    replicas = List.copyOf(replicas);
    inSync = List.copyOf(inSync);
    if (epoch < 1) {
      throw new IllegalArgumentException("epoch " + epoch + " is less than 1");
    }
    if (inSync.isEmpty()) {
      throw new IllegalArgumentException("no replica is in sync; the partition would be lost");
    }
    if (hasDuplicates(replicas)) {
      throw new IllegalArgumentException("a server is twice among the replicas " + replicas);
    }
    if (!replicas.containsAll(inSync) || hasDuplicates(inSync)) {
      throw new IllegalArgumentException(
          "in sync " + inSync + " is not a part of the replicas " + replicas);
    }
    if (isBlank && replicas.size() < 2) {
      throw new IllegalArgumentException("a blank entry has only the replica " + replicas);
    }
  }

  /** Creates an entry that isn't blank. */
  public PartitionState(long epoch, List<ServerId> replicas, List<ServerId> inSync) {
    this(epoch, replicas, inSync, false);
  }

  /**
   * Checks for duplicates without a hash set: the lists are short, and every map that is read has
   * hundreds.
   */
  private static boolean hasDuplicates(List<ServerId> servers) {
    for (int i = 1; i < servers.size(); i++) {
      if (servers.indexOf(servers.get(i)) < i) {
        return true;
      }
    }
    return false;
  }

  /** An entry of epoch 1 whose replicas are all in sync. It isn't blank. */
  public static PartitionState first(List<ServerId> replicas) {
    return new PartitionState(1, replicas, replicas);
  }

  /** The same entry, but blank. All other methods return entries that aren't. */
  public PartitionState blank() {
    return new PartitionState(epoch, replicas, inSync, true);
  }

  /** The server that acknowledges writes. */
  public ServerId primary() {
    return inSync.get(0);
  }

  /** The server that becomes the primary once it is in sync. */
  public ServerId preferredPrimary() {
    return replicas.get(0);
  }

  /** Whether more than one server is to hold it. */
  public boolean isReplicated() {
    return replicas.size() > 1;
  }

  /** Whether the server is assigned a replica, but is not in the in-sync set. */
  public boolean isBehind(ServerId server) {
    return replicas.contains(server) && !inSync.contains(server);
  }

  /** The next entry, with this in-sync set. */
  public PartitionState next(List<ServerId> set) {
    return new PartitionState(epoch + 1, replicas, set);
  }

  /** The next entry, with an in-sync set that may lack acknowledged writes. */
  public PartitionState afterLoss(List<ServerId> set) {
    return new PartitionState(epoch + 1 + LOSS, replicas, set);
  }

  /**
   * The next entry, with an in-sync set that may lack the writes of commands that are still in
   * flight.
   */
  public PartitionState afterGap(List<ServerId> set) {
    return new PartitionState(epoch + 1 + GAP, replicas, set);
  }

  /**
   * Whether a write that was made at that epoch, and not synced, may be gone. That is so after a
   * gap or a loss. Many ordinary changes look the same, which costs only a needless repetition.
   */
  public boolean hasGapSince(long earlierEpoch) {
    return epoch - earlierEpoch > GAP;
  }

  /** The same entry, with that many more losses. */
  public PartitionState withMoreLosses(long more) {
    return new PartitionState(epoch + more * LOSS, replicas, inSync, isBlank);
  }

  /** How often the partition may have lost acknowledged writes. */
  public long losses() {
    return losses(epoch);
  }

  /** The number of losses that an epoch encodes. */
  public static long losses(long epoch) {
    return epoch / LOSS;
  }

  /** Whether this entry can be the next one after that. */
  public boolean follows(PartitionState before) {
    long skipped = epoch - before.epoch - 1;
    return skipped == 0 || skipped == GAP || skipped == LOSS;
  }

  /** The next entry, in which the server is appended to the in-sync set. */
  public PartitionState with(ServerId server) {
    return next(Stream.concat(inSync.stream(), Stream.of(server)).toList());
  }

  /** The next entry, in which none of these servers is in the in-sync set. */
  public PartitionState without(Set<ServerId> servers) {
    return next(inSync.stream().filter(server -> !servers.contains(server)).toList());
  }

  /**
   * The next entry, without a replica whose data are permanently lost. It is this entry if that
   * replica is in sync, or if the partition is blank and so takes no space.
   */
  public PartitionState resignedBy(ServerId server) {
    return isBehind(server) && !isBlank
        ? placedAt(replicas.stream().filter(other -> !other.equals(server)).toList())
        : this;
  }

  /** The next entry, with these replicas; any other server is removed from the in-sync set. */
  public PartitionState placedAt(List<ServerId> servers) {
    return new PartitionState(
        epoch + 1, servers, inSync.stream().filter(servers::contains).toList());
  }
}
