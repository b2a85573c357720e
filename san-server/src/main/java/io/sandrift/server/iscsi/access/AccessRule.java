package io.sandrift.server.iscsi.access;

import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.volume.network.Network;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * One allow or deny rule of a volume's access list. It matches initiators by name and by source
 * network; an omitted criterion matches all.
 *
 * @param isAllowed false for a deny rule, which overrides allow rules
 * @param initiator an {@link InitiatorPattern}; empty for every name
 * @param network where the connection comes from; empty for everywhere
 */
public record AccessRule(boolean isAllowed, String initiator, String network) {

  /**
   * @throws IllegalArgumentException if both criteria are empty, or one is invalid
   */
  public AccessRule {
    if (!initiator.isEmpty()) {
      initiator = new InitiatorPattern(initiator).value();
    }
    if (!network.isEmpty()) {
      network = Network.parse(network).toString();
    }
    if (initiator.isEmpty() && network.isEmpty()) {
      throw new IllegalArgumentException(
          "a rule names an initiator, a network, or both; 'sandrift access open' lets everybody"
              + " in");
    }
  }

  /**
   * @param name in the form of {@link io.sandrift.iscsi.text.IscsiName#value}
   */
  boolean matches(String name, InetAddress from) {
    boolean named = initiator.isEmpty() || InitiatorPattern.matches(initiator, name);
    return named && (network.isEmpty() || Network.parse(network).contains(from));
  }

  /** Whether both rules have the same criteria, regardless of allow or deny. */
  boolean isAboutTheSame(@Nullable AccessRule other) {
    return other != null && initiator.equals(other.initiator) && network.equals(other.network);
  }
}
