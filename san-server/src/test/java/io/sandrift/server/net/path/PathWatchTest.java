package io.sandrift.server.net.path;

import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PathWatchTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  @Test
  void theNameOfAServerIsLookedUp() {
    NamedPeer around = new NamedPeer();
    try (PathWatch watch = new PathWatch(new ServerId("a"), ENSEMBLE.client(), true)) {
      watch.start(around, () -> {}).wake();

      await()
          .until(() -> around.address, InetAddress.getLoopbackAddress().getHostAddress()::equals);
    }
  }

  private static final class NamedPeer implements PathWatch.Surroundings {
    volatile String address = "";

    @Override
    public Map<ServerId, PathWatch.Addresses> servers(UnaryOperator<String> addressOf) {
      address = addressOf.apply("localhost");
      return Map.of(new ServerId("b"), new PathWatch.Addresses(address, List.of()));
    }

    @Override
    public boolean isRemoved(ServerId server) {
      return false;
    }

    @Override
    public Set<String> hosts() {
      return Set.of();
    }

    @Override
    public Map<ServerId, PathFault> splits() {
      return Map.of();
    }

    @Override
    public boolean standsAside() {
      return false;
    }
  }
}
