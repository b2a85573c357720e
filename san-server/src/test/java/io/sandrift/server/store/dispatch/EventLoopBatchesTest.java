package io.sandrift.server.store.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.ManualLoop;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class EventLoopBatchesTest {
  private final InlineIo inline = new InlineIo(true);
  private final List<List<String>> handedOn = new ArrayList<>();
  private final EventLoopBatches<String> batches =
      new EventLoopBatches<>(inline, batch -> batch.remove("begun"), handedOn::add);

  @Test
  void aBlockedLoopHoldsNoOtherLoopsReads() throws Exception {
    ManualLoop.callsOf(() -> add("held"));

    ManualLoop.callsOf(() -> add("a", "b")).forEach(ManualLoop::make);

    assertThat(handedOn).containsExactly(List.of("a", "b"));
  }

  @Test
  void whatTheCallHasSeenToIsNotHandedOn() throws Exception {
    ManualLoop.callsOf(() -> add("begun", "a")).forEach(ManualLoop::make);

    assertThat(handedOn).containsExactly(List.of("a"));
  }

  @Test
  void aBatchWhoseCallIsSkippedIsHandedOnWhole() throws Exception {
    inline.close(0);

    ManualLoop.callsOf(
        () -> {
          add("begun", "a");
          ManualLoop.makeOwnCalls();
          add("next");
          ManualLoop.makeOwnCalls();
        });

    assertThat(handedOn).containsExactly(List.of("begun", "a"), List.of("next"));
  }

  @Test
  void theNextTurnBeginsANewBatch() throws Exception {
    ManualLoop.callsOf(
        () -> {
          add("a");
          ManualLoop.makeOwnCalls();
          add("b");
          ManualLoop.makeOwnCalls();
        });

    assertThat(handedOn).containsExactly(List.of("a"), List.of("b"));
  }

  /** A loop makes all its calls before it ends any, and the end of one may bring a read. */
  @Test
  void aReadBetweenACallAndItsEndIsHandedOnOnce() throws Exception {
    ManualLoop.callsOf(
        () -> {
          add("begun");
          ManualLoop.makeOwnCalls(() -> add("late"));
          ManualLoop.makeOwnCalls();
        });

    assertThat(handedOn).containsExactly(List.of(), List.of("late"));
  }

  @Test
  void aThreadThatDrivesNoLoopHandsEachReadOnAtOnce() {
    add("a", "b");

    assertThat(handedOn).containsExactly(List.of("a"), List.of("b"));
  }

  private void add(String... reads) {
    for (String read : reads) {
      batches.add(VolumeId.random(), read);
    }
  }
}
