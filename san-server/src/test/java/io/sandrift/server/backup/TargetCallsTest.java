package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.task.Worker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(10)
class TargetCallsTest {

  private final TargetCalls calls = new TargetCalls("file:///nas");
  private final CompletableFuture<String> share = new CompletableFuture<>();

  @AfterEach
  void endTheHang() {
    share.complete("back");
  }

  @Test
  void aCallerLeavesARequestThatHangs() {
    assertThatThrownBy(
            () ->
                calls.call(
                    share::join,
                    time -> {
                      throw BackupException.conflict("cancelled");
                    }))
        .hasMessage("cancelled");
  }

  @Test
  void onlySixCallersWaitForASilentTarget() {
    try (Worker threads = new Worker("callers", 7)) {
      List<CompletableFuture<String>> callers =
          Stream.generate(() -> threads.submit(() -> calls.interactive().call(share::join)))
              .limit(7)
              .toList();

      assertThatThrownBy(CompletableFuture.anyOf(callers.toArray(CompletableFuture[]::new))::join)
          .hasMessageContaining("doesn't answer");
      share.complete("back");
      assertThat(callers.stream().map(caller -> caller.exceptionally(failure -> "left").join()))
          .containsOnlyOnce("left");
    }
  }
}
