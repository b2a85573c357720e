package io.sandrift.server.node.setup;

import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses settings with which the links to ZooKeeper or to other servers would leave this machine
 * unprotected, unless the administrator has allowed that.
 */
public final class InsecureLinks {

  private InsecureLinks() {}

  /**
   * May wait for DNS.
   *
   * @throws SetupException naming all that is missing, so that one correction suffices
   */
  public static void refuse(NodeSettings settings) throws SetupException {
    refuse(settings, true);
  }

  /** As {@link #refuse}, for a process that has no link to other servers. */
  public static void refuseToZooKeeper(NodeSettings settings) throws SetupException {
    refuse(settings, false);
  }

  private static void refuse(NodeSettings settings, boolean hasPeers) throws SetupException {
    List<String> problems = new ArrayList<>();
    List<Setting<Boolean>> consents = new ArrayList<>();
    String lacking =
        unset(settings, ServerSettings.ZOOKEEPER_USER, ServerSettings.ZOOKEEPER_TLS_AUTHORITY);
    String ensemble = settings.get(ServerSettings.ZOOKEEPER_CONNECT);
    if (!settings.get(ServerSettings.ZOOKEEPER_INSECURE)
        && !lacking.isEmpty()
        && isRemote(ensemble)) {
      problems.add(
          "zookeeper.connect %s isn't on loopback, so without %s others on the network can get the cluster's secrets"
              .formatted(ensemble, lacking));
      consents.add(ServerSettings.ZOOKEEPER_INSECURE);
    }
    if (hasPeers
        && !settings.get(ServerSettings.PEER_INSECURE)
        && settings.get(ServerSettings.PEER_TLS_CERTIFICATE).isEmpty()) {
      Stream.concat(
              Stream.of(settings.get(ServerSettings.PEER_ADDRESS)),
              settings.get(ServerSettings.PEER_ADVERTISED_ADDRESS).stream())
          .filter(address -> !isLoopback(address))
          .findFirst()
          .ifPresent(
              address -> {
                problems.add(
                    "the peer address %s isn't on loopback, so without peer.tls.certificate others on the network can read and change the volumes' data"
                        .formatted(address));
                consents.add(ServerSettings.PEER_INSECURE);
              });
    }
    if (!problems.isEmpty()) {
      throw new SetupException(
          "%s. Secure the cluster as the manual's page 'An external ZooKeeper' shows. To run it unprotected, as before release 0.9, put %s into the server's environment (/etc/default/sandrift), or set %s to true"
              .formatted(
                  String.join("; and ", problems),
                  and(consents.stream().map(each -> each.variable() + "=true")),
                  and(consents.stream().map(Setting::key))));
    }
  }

  private static String unset(NodeSettings settings, Setting<String> one, Setting<String> other) {
    return and(
        Stream.of(one, other).filter(each -> settings.get(each).isEmpty()).map(Setting::key));
  }

  private static String and(Stream<String> words) {
    return words.collect(Collectors.joining(" and "));
  }

  private static boolean isRemote(String connectString) {
    return !connectString.isEmpty()
        && Stream.of(connectString.replaceFirst("/.*", "").split(","))
            .anyMatch(member -> !isLoopback(new HostPort(member.replaceFirst(":\\d+$", ""), 0)));
  }

  /** A name that doesn't resolve now may later lead to another machine. */
  private static boolean isLoopback(HostPort address) {
    try {
      return address.resolve().getAddress().isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
