package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this server has lost its connection to ZooKeeper, for the notifier. An outage
 * counts as continuing until the servers have had time to register and record their alerts again.
 * For one thread.
 */
final class ZooKeeperOutage {
  /** Shorter interruptions, such as the election of a ZooKeeper leader, are no alert. */
  static final Duration DELAY = Duration.ofSeconds(10);

  static final Duration SETTLING = Duration.ofSeconds(20);

  private @Nullable Instant since;
  private Instant lastSeen = Instant.EPOCH;
  private boolean hasLasted;

  void observe(Optional<Instant> awaySince, Instant now) {
    if (awaySince.isPresent()) {
      since = since == null ? awaySince.get() : since;
      lastSeen = now;
      hasLasted |= !now.isBefore(awaySince.get().plus(DELAY));
    } else if (!now.isBefore(lastSeen.plus(SETTLING))) {
      since = null;
      hasLasted = false;
    }
  }

  boolean isOn() {
    return since != null;
  }

  Optional<Alert> alert(ServerId self) {
    return since == null || !hasLasted
        ? Optional.empty()
        : Optional.of(
            Alert.since(
                since,
                AlertType.ZOOKEEPER_AWAY,
                "",
                "server "
                    + self
                    + " can't reach ZooKeeper; mounted volumes work, but logins, failovers and changes wait; check that it runs"));
  }
}
