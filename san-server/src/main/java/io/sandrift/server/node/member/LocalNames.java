package io.sandrift.server.node.member;

import io.sandrift.server.node.setup.LocalAddress;
import io.sandrift.server.node.setup.MachineState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the IP addresses and host names under which clients may reach this machine, so that its TLS
 * certificate can include them. May block on DNS.
 */
public final class LocalNames {
  private static final Pattern HOST_NAME =
      Pattern.compile("([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?");
  private static final int MAX_ADDRESSES = 16;

  private LocalNames() {}

  public static boolean isHostName(String name) {
    return HOST_NAME.matcher(name).matches();
  }

  /**
   * Returns the state with the names that the machine has now, and the host names that it had. They
   * are stored, since users need a new copy of the authority whenever a certificate gains one.
   */
  public static MachineState addTo(MachineState state) throws IOException {
    MachineState.Networks networks = state.networks();
    List<String> hostNames = new ArrayList<>(networks.names());
    Set<String> names = new TreeSet<>(List.of(state.machine().name()));
    if (!InetAddress.getByName(state.adminAddress()).isLoopbackAddress()) {
      LocalAddress.all().stream().limit(MAX_ADDRESSES).forEach(each -> names.add(each.ip()));
      hostNames.add(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
      hostNames.add(InetAddress.getByName(state.adminAddress()).getCanonicalHostName());
      try {
        hostNames.add(InetAddress.getLocalHost().getCanonicalHostName());
      } catch (UnknownHostException e) {
        // The resolver doesn't know the host name, and so has no fuller one.
      }
    }
    hostNames.stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .filter(LocalNames::isHostName)
        .forEach(names::add);
    return state.with(
        new MachineState.Networks(
            networks.hosts(), networks.admin(), List.copyOf(names), networks.copies()));
  }
}
