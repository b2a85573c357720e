package io.sandrift.deploy.machine;

import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.api.cluster.EnsembleView;
import io.sandrift.volume.api.cluster.ServerView;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The addresses of the cluster's own machines, by which the hosts that run on them are recognised.
 * A machine stays known after its server has stopped.
 */
final class MachineAddresses {
  private final Set<InetAddress> known = new HashSet<>();

  void add(ServerView server) {
    Stream.concat(
            Objects.requireNonNullElse(server.portals(), List.<String>of()).stream(),
            Stream.ofNullable(server.admin()))
        .forEach(address -> known.addAll(resolve(address)));
  }

  void add(EnsembleView.Machine machine) {
    known.addAll(resolve(machine.address()));
  }

  /** Whether a session from this address comes from one of the machines. */
  boolean includes(String address) {
    return resolve(address).stream()
        .anyMatch(host -> host.isLoopbackAddress() || known.contains(host));
  }

  private static List<InetAddress> resolve(String address) {
    try {
      return List.of(InetAddress.getAllByName(withoutPort(address)));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  private static String withoutPort(String address) {
    try {
      return HostPort.parse(address).host();
    } catch (IllegalArgumentException hasNoPort) {
      return address;
    }
  }
}
