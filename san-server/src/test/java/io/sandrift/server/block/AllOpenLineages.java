package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The lineages of a test server that keeps all of them open. */
public interface AllOpenLineages extends HostedLineages {
  @Override
  default CompletableFuture<HostedLineage> open(VolumeId id) {
    return CompletableFuture.completedFuture(hosted(id)).thenApply(Optional::orElseThrow);
  }

  @Override
  default KnownLineages known() {
    return new KnownLineages() {
      @Override
      public Optional<KnownLineage> find(VolumeId id) {
        return Optional.empty();
      }

      @Override
      public boolean contains(VolumeId id) {
        return false;
      }

      @Override
      public Lineage lineage(VolumeId id) {
        return Lineage.plain(id);
      }

      @Override
      public List<VolumeId> ids() {
        return List.of();
      }

      @Override
      public Set<ServerId> holders() {
        return Set.of();
      }

      @Override
      public void watch(Consumer<VolumeId> listener) {}

      @Override
      public void catchUp() {}
    };
  }
}
