package io.sandrift.server.store.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LoopDiskCalls.Call;
import io.sandrift.server.store.ManualLoop;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An isolated store. A result of null leaves the I/O to the store's threads. */
@Tag("S12")
class InlineIoTest {
  private final InlineIo inline = new InlineIo(true);
  private final List<IoStatus> results = new ArrayList<>();

  @Test
  void aThreadThatNobodyCanReplaceDoesNoIo() {
    inline.attempt(VolumeId.random(), () -> IoStatus.OK, results::add);

    assertThat(results).containsExactly((IoStatus) null);
  }

  @Test
  void loopsKeepAwayFromADiskUntilItsHungCallHasEnded() throws Exception {
    Call hung = call(() -> IoStatus.NO_SPACE);
    hung.run();
    hung.leftBehind();

    ManualLoop.make(call(() -> IoStatus.OK));
    hung.ended(true);
    ManualLoop.make(call(() -> IoStatus.OK));

    assertThat(results).containsExactly(null, IoStatus.NO_SPACE, IoStatus.OK);
  }

  @Test
  void aCallThatWasQueuedBeforeTheStoreClosedUsesNoFile() throws Exception {
    Call queued = call(() -> IoStatus.OK);

    assertThat(inline.close(0)).isTrue();
    ManualLoop.make(queued);

    assertThat(results).containsExactly((IoStatus) null);
  }

  @Test
  void closingNoticesACallInFlight() throws Exception {
    CompletableFuture<Boolean> isQuiet = new CompletableFuture<>();

    ManualLoop.make(call(() -> isQuiet.complete(inline.close(0)) ? IoStatus.OK : null));

    assertThat(isQuiet).isCompletedWithValue(false);
  }

  private Call call(Supplier<IoStatus> work) throws InterruptedException {
    return ManualLoop.callsOf(() -> inline.attempt(VolumeId.random(), work, results::add)).get(0);
  }
}
