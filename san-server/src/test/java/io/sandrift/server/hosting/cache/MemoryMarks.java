package io.sandrift.server.hosting.cache;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** An in-memory fake of {@link CacheMarks} for one volume, which counts as open at all servers. */
public final class MemoryMarks implements CacheMarks {

  private final Supplier<CompletableFuture<?>> trip;
  private final Set<Mark> marks = new LinkedHashSet<>();
  private boolean wasFlushed;

  /**
   * @param trip the way of each request, and of each answer; it may be slow, or fail
   */
  public MemoryMarks(Supplier<CompletableFuture<?>> trip) {
    this.trip = trip;
  }

  private <T> CompletableFuture<T> ask(Supplier<T> request) {
    return trip.get()
        .thenApply(arrived -> request.get())
        .thenCompose(answer -> trip.get().thenApply(arrived -> answer));
  }

  int count() {
    return marks.size();
  }

  @Override
  public CompletableFuture<?> catchUp() {
    return trip.get();
  }

  @Override
  public CompletableFuture<List<Mark>> of(Volume volume) {
    return ask(() -> List.copyOf(marks));
  }

  @Override
  public CompletableFuture<Void> add(Volume volume, Mark mark) {
    return ask(() -> marks.add(mark)).thenRun(() -> {});
  }

  @Override
  public CompletableFuture<?> remove(Volume volume, Mark mark) {
    return ask(() -> marks.remove(mark));
  }

  @Override
  public CompletableFuture<Boolean> wasFlushed(VolumeId lineage) {
    return ask(() -> wasFlushed);
  }

  @Override
  public CompletableFuture<Void> noteFlush(VolumeId lineage) {
    return ask(() -> wasFlushed = true).thenRun(() -> {});
  }

  @Override
  public CompletableFuture<Boolean> isBeingRestored(Volume volume) {
    return ask(() -> false);
  }

  @Override
  public CompletableFuture<Boolean> isOpenAt(ServerId server, Volume volume) {
    return ask(() -> true);
  }
}
