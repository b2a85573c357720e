package io.sandrift.server.net.peer;

import io.sandrift.server.net.DataInFlight;
import io.sandrift.volume.catalog.VolumeId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Makes what a {@link PeerServer} of a test needs to serve I/O. */
public final class TestServing {
  private TestServing() {}

  /** For a server whose test publishes the lineages itself. */
  public static PeerServer.Serving ofPublished() {
    return openingBy(id -> CompletableFuture.completedFuture(null));
  }

  public static PeerServer.Serving openingBy(Function<VolumeId, CompletableFuture<?>> opener) {
    return new PeerServer.Serving(new DataInFlight(DataInFlight.limit(0)), opener);
  }
}
