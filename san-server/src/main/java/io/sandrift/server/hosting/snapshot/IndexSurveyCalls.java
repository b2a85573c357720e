package io.sandrift.server.hosting.snapshot;

import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.store.ViewUsage;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.Point;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Queries all primaries of a lineage for snapshots' changed ranges or space usage, and merges their answers. Each primary answers through its {@link IndexSurvey}. Blocks; throws {@link RetryableSnapshotException}.
 */
final class IndexSurveyCalls {

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(15);

  private final OpenLineages lineages;
  private final PeerRpc rpc;

  IndexSurveyCalls(OpenLineages lineages, PeerRpc rpc) {
    this.lineages = lineages;
    this.rpc = rpc;
  }

  /**
   * @param to the number of a point, or of a volume's branch
   */
  ChangedRanges changes(
      Lineage lineage, @Nullable Point since, long to, long sizeBytes, long offset) {
    Primaries primaries = primaries(lineage);
    int enough = 1 + IndexSurvey.PAGE_RANGES / primaries.servers().size();
    Long sinceNumber = since == null ? null : since.number();
    List<ChangedRanges> pages =
        ask(
            lineage,
            primaries,
            IndexSurvey.CHANGES,
            share -> new IndexSurvey.AskChanges(share, sinceNumber, to, offset, enough));
    // A backup relies on the answer, and a server that has lost a partition may have freed
    // its data.
    if (!primaries.stayedUntil(primaries(lineage).map())) {
      throw new RetryableSnapshotException("partitions are changing their servers");
    }
    return ChangedRanges.merge(pages, offset, sizeBytes);
  }

  Map<Long, ViewUsage> usage(Lineage lineage) {
    Map<Long, ViewUsage> sum = new HashMap<>();
    for (IndexSurvey.Usage part :
        ask(lineage, primaries(lineage), IndexSurvey.USAGE, share -> share)) {
      part.byView().forEach((view, usage) -> sum.merge(view, usage, IndexSurveyCalls::add));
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
      Function<IndexSurvey.Share, Q> question) {
    List<CompletableFuture<A>> asked = new ArrayList<>();
    primaries
        .partitions()
        .forEach(
            (server, partitions) -> {
              var share =
                  new IndexSurvey.Share(lineage.id().value(), lineage.version(), partitions);
              asked.add(rpc.ask(server, topic, question.apply(share), ANSWER_LIMIT));
            });
    return asked.stream().map(RetryableSnapshotException::await).toList();
  }
}
