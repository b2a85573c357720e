package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write refuses the transitions that its diagrams lack. The test ends each step by hand. */
@Tag("S12")
class ReplicatedWritesTest {
  private final OnePartitionFixture scene = new OnePartitionFixture(2, SafetyRule.Book.ALL);
  private final List<ReplicaStorage.Written> results = new ArrayList<>();
  private Consumer<ReplicaStorage.Written> localWrite;
  private Runnable rollBack;

  private final ReplicatedWrites.WhenFull refusing =
      new ReplicatedWrites.WhenFull() {
        @Override
        public boolean refuses(boolean isFullHere) {
          return true;
        }

        @Override
        public void rollBack(List<SecondaryLink> members, Runnable then) {
          rollBack = then;
        }
      };

  @Test
  void aLocalWriteDoesNotEndTwice() {
    beginWrite();
    localWrite.accept(ReplicaStorage.Written.FULL);

    assertThatThrownBy(() -> localWrite.accept(ReplicaStorage.Written.DONE))
        .hasMessageContaining("was to become ENDED");
    assertThat(results).isEmpty();
  }

  @Test
  void aRollBackDoesNotEndTwice() {
    beginWrite();
    localWrite.accept(ReplicaStorage.Written.FULL);
    rollBack.run();

    assertThatThrownBy(rollBack::run).hasMessageContaining("was to become ROLLED_BACK");
    assertThat(results).containsExactly(ReplicaStorage.Written.FULL);
  }

  /** Begins a write at a replica that is alone in its in-sync set. */
  private void beginWrite() {
    Replica model = scene.replica(scene.a);
    Replica alone =
        new Replica(
            model.partition(),
            model.host(),
            holdingWrites(model.store()),
            model.entry().without(Set.of(scene.b.id)));
    new ReplicatedWrites(alone, List.of(), member -> {})
        .write(
            SimulatedCopy.range(0, 1),
            new SimulatedCopy.Values(new int[] {1}),
            null,
            refusing,
            null,
            results::add);
  }

  @SuppressWarnings("unchecked")
  private ReplicaStorage holdingWrites(ReplicaStorage store) {
    return (ReplicaStorage)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ReplicaStorage.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "prepare" -> arguments[1];
                  case "write" -> localWrite = (Consumer<ReplicaStorage.Written>) arguments[2];
                  default -> method.invoke(store, arguments);
                });
  }
}
