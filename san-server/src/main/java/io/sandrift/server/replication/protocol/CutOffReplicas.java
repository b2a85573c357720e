package io.sandrift.server.replication.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.load.membership.ServerId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * What a primary has stored about the replicas that it has removed from the in-sync set. It shows
 * after a restart or a power cut which of their blocks are still current.
 *
 * @param entries for each replica, a hash of its server's name, which wouldn't fit the stored
 *     record. The lowest bits are replaced by the {@link Fact}s that hold, at least one.
 */
public record CutOffReplicas(List<Integer> entries) {
  public static final int MAX_SIZE = 3;
  public static final CutOffReplicas NONE = new CutOffReplicas(List.of());

  private static final int FACT_BITS = 7;

  /** What is known of one of those replicas. */
  public enum Fact {
    /**
     * It has missed no write to a block that still has its checksum from before a power cut here.
     * The next power cut gives such checksums to newer blocks too.
     */
    HAS_ALL_BEFORE_POWER_CUT(1),
    /**
     * It has missed no write and no flush. This is revoked durably before one is acknowledged, and
     * so lasts through a power cut.
     */
    HAS_MISSED_NOTHING(2),
    /**
     * The primary has lost power too before it acknowledged anything alone, so the writes that were
     * unflushed then need not survive.
     */
    MAY_LOSE_UNFLUSHED(4);

    private final int bit;

    Fact(int bit) {
      this.bit = bit;
    }

    private boolean isIn(int entry) {
      return (entry & bit) != 0;
    }
  }

  public CutOffReplicas {
    entries = entries.stream().filter(entry -> (entry & FACT_BITS) != 0).limit(MAX_SIZE).toList();
  }

  /** Replaces what is known of these servers. */
  public CutOffReplicas with(Collection<ServerId> servers, Set<Fact> facts) {
    int bits = facts.stream().mapToInt(fact -> fact.bit).sum();
    List<Integer> hashes = hashes(servers);
    return new CutOffReplicas(
        Stream.concat(
                hashes.stream().map(hash -> hash | bits),
                entries.stream().filter(entry -> !hashes.contains(entry & ~FACT_BITS)))
            .toList());
  }

  CutOffReplicas only(Collection<ServerId> servers) {
    List<Integer> hashes = hashes(servers);
    return map(entry -> hashes.contains(entry & ~FACT_BITS) ? entry : 0);
  }

  CutOffReplicas afterWriteOrFlush() {
    return map(entry -> entry & ~Fact.HAS_MISSED_NOTHING.bit);
  }

  public CutOffReplicas afterPowerCut() {
    return map(
        entry ->
            Fact.HAS_MISSED_NOTHING.isIn(entry)
                ? entry
                : entry & ~Fact.HAS_ALL_BEFORE_POWER_CUT.bit);
  }

  /** For a takeover that tells the hosts that unflushed writes may be lost. */
  CutOffReplicas afterReportedLoss() {
    return map(
        entry -> Fact.HAS_MISSED_NOTHING.isIn(entry) ? entry | Fact.MAY_LOSE_UNFLUSHED.bit : entry);
  }

  boolean holds(Fact fact, ServerId server) {
    return only(List.of(server)).holdsForAny(fact);
  }

  boolean holdsForAny(Fact fact) {
    return !entries.isEmpty() && entries.stream().anyMatch(fact::isIn);
  }

  private CutOffReplicas map(IntUnaryOperator change) {
    return new CutOffReplicas(entries.stream().map(change::applyAsInt).toList());
  }

  private static List<Integer> hashes(Collection<ServerId> servers) {
    return servers.stream().map(CutOffReplicas::hash).toList();
  }

  private static int hash(ServerId server) {
    CRC32C crc = new CRC32C();
    crc.update(server.value().getBytes(UTF_8));
    return (int) crc.getValue() & ~FACT_BITS;
  }
}
