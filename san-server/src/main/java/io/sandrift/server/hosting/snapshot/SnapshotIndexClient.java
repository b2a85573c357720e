package io.sandrift.server.hosting.snapshot;

import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.store.snapshot.ViewUsage;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which byte ranges have changed between snapshots, or how much space snapshots use. It
 * asks all primaries of the lineage (a volume with its snapshots and clones), and merges their
 * answers. Each primary answers through its {@link SnapshotIndexQueries}. Blocks; throws {@link
 * RetryableSnapshotException}.
 */
final class SnapshotIndexClient {

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(15);

  private final LineageAccess lineages;
  private final PeerRpc rpc;

  SnapshotIndexClient(LineageAccess lineages, PeerRpc rpc) {
    this.lineages = lineages;
    this.rpc = rpc;
  }

  /**
   * @param to the number of a point, or of a volume's branch
   */
  ChangedRanges changes(
      Lineage lineage, @Nullable SnapshotPoint since, long to, long sizeBytes, long offset) {
    Primaries primaries = primaries(lineage);
    int enough = 1 + SnapshotIndexQueries.PAGE_RANGES / primaries.servers().size();
    Long sinceNumber = since == null ? null : since.number();
    List<ChangedRanges> pages =
        ask(
            lineage,
            primaries,
            SnapshotIndexQueries.CHANGES,
            share -> new SnapshotIndexQueries.AskChanges(share, sinceNumber, to, offset, enough));
    // A backup relies on the answer, and a server that has lost a partition may have freed
    // its data.
    if (!primaries.stayedUntil(primaries(lineage).map())) {
      throw new RetryableSnapshotException("partitions are changing their servers");
    }
    return ChangedRanges.merge(pages, offset, sizeBytes);
  }

  Map<Long, ViewUsage> usage(Lineage lineage) {
    Map<Long, ViewUsage> sum = new HashMap<>();
    for (SnapshotIndexQueries.Usage part :
        ask(lineage, primaries(lineage), SnapshotIndexQueries.USAGE, share -> share)) {
      part.byView().forEach((view, usage) -> sum.merge(view, usage, SnapshotIndexClient::add));
    }
    return sum;
  }

  private static ViewUsage add(ViewUsage one, ViewUsage other) {
    return new ViewUsage(one.readBytes() + other.readBytes(), one.ownBytes() + other.ownBytes());
  }

  private Primaries primaries(Lineage lineage) {
    return new Primaries(RetryableSnapshotException.await(lineages.freshMap(lineage.id())));
  }

  private <Q, A> List<A> ask(
      Lineage lineage,
      Primaries primaries,
      Topic<Q, A> topic,
      Function<SnapshotIndexQueries.Share, Q> question) {
    List<CompletableFuture<A>> asked = new ArrayList<>();
    primaries
        .partitions()
        .forEach(
            (server, partitions) -> {
              var share =
                  new SnapshotIndexQueries.Share(
                      lineage.id().value(), lineage.version(), partitions);
              asked.add(rpc.ask(server, topic, question.apply(share), ANSWER_TIMEOUT));
            });
    return asked.stream().map(RetryableSnapshotException::await).toList();
  }
}
