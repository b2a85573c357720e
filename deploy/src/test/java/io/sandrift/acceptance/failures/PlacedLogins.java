package io.sandrift.acceptance.failures;

import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import java.time.Duration;
import java.util.Objects;
import org.awaitility.Awaitility;

/**
 * Logs hosts in at a chosen server, by repeating the login until the round-robin policy picks that
 * server.
 */
final class PlacedLogins {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final RunningCluster cluster;

  /** Changes the cluster's policy to one that never moves a session. */
  PlacedLogins(RunningCluster cluster) throws Exception {
    this.cluster = cluster;
    cluster.sandrift("policy", "set", "default", "round-robin");
  }

  RawLogin at(Server server, String volume, String host) {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(
            () -> {
              RawLogin session = once(server, volume, host);
              String sessions =
                  cluster.get(server, "/v1/sessions?volume=" + volume + "&server=" + server.id());
              if (sessions.contains(initiator(host))) {
                return session;
              }
              session.close();
              return null;
            },
            Objects::nonNull);
  }

  /** Logs in once, wherever that server sends the host. */
  RawLogin through(Server server, String volume, String host) {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> once(server, volume, host), Objects::nonNull);
  }

  private static RawLogin once(Server server, String volume, String host) throws Exception {
    return RawLogin.to(server.portal(), "iqn.2026-11.io.sandrift:" + volume, initiator(host), 1);
  }

  private static String initiator(String host) {
    return host.startsWith("iqn.") ? host : "iqn.2026-11.org.example:" + host;
  }
}
