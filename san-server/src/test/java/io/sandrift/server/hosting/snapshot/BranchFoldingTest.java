package io.sandrift.server.hosting.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A lineage with copies at A and B, in a cluster that also has C. */
@Tag("S11")
class BranchFoldingTest implements PeerCalls {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");
  private static final VolumeId LINEAGE = VolumeId.random();

  private final List<Boolean> finality = new ArrayList<>();
  private PartitionState entry = PartitionState.first(List.of(A, B));

  /** By the server, and whether the question is the final one. */
  private BiPredicate<ServerId, Boolean> answers = (server, isFinal) -> true;

  @Test
  void allServersAnswerOnceBeforeAnyIsAskedFinally() {
    empty();
    assertThat(finality).containsExactly(false, false, false, true, true, true);
  }

  @Test
  void aServerThatIsAwayPreventsItEvenWithoutAPartition() {
    answers =
        (server, isFinal) -> {
          if (server.equals(C)) {
            throw new PeerException(PeerException.Reason.REFUSED, "no answer");
          }
          return true;
        };
    assertThatThrownBy(this::empty).hasMessageContaining("c is busy or away");
  }

  @Test
  void aLayerThatCameBackAfterTheFirstAnswerPreventsIt() {
    answers = (server, isFinal) -> !(server.equals(B) && isFinal);
    assertThatThrownBy(this::empty).hasMessageContaining("b is still merging");
  }

  @Test
  void aCopyThatIsOutOfSyncPreventsIt() {
    entry = entry.without(Set.of(B));
    assertThatThrownBy(this::empty).hasMessageContaining("not in sync");
  }

  @Test
  void aTakeoverMeanwhilePreventsIt() {
    answers =
        (server, isFinal) -> {
          entry = isFinal ? entry.next(List.of(B, A)) : entry;
          return true;
        };
    assertThatThrownBy(this::empty).hasMessageContaining("changing their servers");
  }

  private void empty() {
    new BranchFolding(
            id -> new PartitionMap(id, 0, List.of(entry)), () -> Set.of(A, B, C), new PeerRpc(this))
        .empty(LINEAGE, Set.of(7L), Duration.ofSeconds(1));
  }

  @Override
  public CompletableFuture<byte[]> call(
      ServerId server, String topic, byte[] request, Duration deadline) {
    boolean isFinal = BranchFolding.EMPTY_BRANCHES.question().decoder().apply(request).isFinal();
    finality.add(isFinal);
    return CompletableFuture.supplyAsync(
        () -> Json.bytes(answers.test(server, isFinal)), Runnable::run);
  }

  @Override
  public void serve(String topic, Handler handler) {}
}
