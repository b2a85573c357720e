package io.sandrift.server.hosting.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class SharedLoginCheckTest {
  private final SharedLoginCheck shared = new SharedLoginCheck();
  private final List<CompletableFuture<Void>> begun = new ArrayList<>();

  @Test
  void loginsThatComeDuringACheckShareTheNextOne() {
    CompletableFuture<Void> early = shared.join(this::check);
    List<CompletableFuture<Void>> late =
        List.of(shared.join(this::check), shared.join(this::check));

    begun.get(0).completeExceptionally(new IllegalStateException("expected by the test"));
    assertThat(early).isCompletedExceptionally();
    assertThat(late).noneMatch(CompletableFuture::isDone);

    begun.get(1).complete(null);
    assertThat(late).allSatisfy(login -> assertThat(login).isCompleted());
  }

  private CompletableFuture<Void> check() {
    CompletableFuture<Void> check = new CompletableFuture<>();
    begun.add(check);
    return check;
  }
}
