package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.FoldRules;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes every server merge the data of obsolete branches of a volume's snapshot tree (its lineage),
 * so that those branches can be removed from the tree. A branch is a writable line of history,
 * whose data are stored in copy-on-write layers. Rollbacks and deleted clones leave obsolete
 * branches behind. This is called folding; {@link FoldRules} chooses the branches. Blocks; throws
 * {@link RetryableSnapshotException}.
 *
 * <p>Once a branch has left its lineage, its layers are freed. A store that hadn't merged those
 * layers yet would lose data, so every server is asked, including those without a partition, which
 * may rejoin with their old data. They are asked twice, because a resync can bring a layer back to
 * a store that has already answered:
 *
 * <ol>
 *   <li>Each server merges the layers, and reports whether none is left.
 *   <li>Each server refuses such layers from now on, checks again, and makes the result durable.
 * </ol>
 *
 * <p>A store forgets that refusal when it restarts. But after a restart it is resynced only if the
 * partition map changes, and then the attempt fails.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
final class BranchFolding {

  /**
   * @param isFinal whether this is the second request
   */
  record Question(UUID lineage, Set<Long> branches, boolean isFinal) {}

  static final Topic<Question, Boolean> EMPTY_BRANCHES =
      Topic.json("lineage.fold", Question.class, Boolean.class);

  private final Function<VolumeId, PartitionMap> maps;
  private final Supplier<Set<ServerId>> servers;
  private final PeerRpc rpc;

  /**
   * @param maps reads a lineage's map, no older than the call
   * @param servers all servers that may have data, running or not
   */
  BranchFolding(
      Function<VolumeId, PartitionMap> maps, Supplier<Set<ServerId>> servers, PeerRpc rpc) {
    this.maps = maps;
    this.servers = servers;
    this.rpc = rpc;
  }

  /**
   * Returns when the branches may leave their lineage.
   *
   * @param limit the timeout for each answer
   */
  void empty(VolumeId lineage, Set<Long> branches, Duration limit) {
    PartitionMap before = maps.apply(lineage);
    Set<ServerId> asked = new HashSet<>(servers.get());
    asked.addAll(before.servers());
    askAll(asked, new Question(lineage.value(), branches, false), limit);
    if (before.entries().stream().anyMatch(its -> its.inSync().size() < its.replicas().size())) {
      throw new RetryableSnapshotException("some copies of the volume are not in sync");
    }
    askAll(asked, new Question(lineage.value(), branches, true), limit);
    if (!maps.apply(lineage).entries().equals(before.entries())) {
      throw new RetryableSnapshotException("partitions are changing their servers");
    }
  }

  private void askAll(Set<ServerId> asked, Question question, Duration limit) {
    Map<ServerId, CompletableFuture<Boolean>> answers = new LinkedHashMap<>();
    asked.forEach(server -> answers.put(server, rpc.ask(server, EMPTY_BRANCHES, question, limit)));
    answers.forEach(BranchFolding::requireYes);
  }

  private static void requireYes(ServerId server, CompletableFuture<Boolean> answer) {
    boolean isEmpty;
    try {
      isEmpty = RetryableSnapshotException.await(answer);
    } catch (RetryableSnapshotException e) {
      throw new RetryableSnapshotException(
          "%s is busy or away (%s); wait, start it or remove it".formatted(server, e.getMessage()),
          e);
    }
    if (!isEmpty) {
      throw new RetryableSnapshotException(server + " is still merging them");
    }
  }
}
