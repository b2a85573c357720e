package io.sandrift.load.ensemble.roster;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One member in ZooKeeper's configuration (a {@code server.N} line), which is either a voter or an
 * observer.
 */
public record QuorumMember(int number, String address, boolean voter) {

  private static final Pattern LINE =
      Pattern.compile("(?m)^server\\.(\\d+)=\\[?([^\\]\\s]+?)]?:\\d+:\\d+:(participant|observer)");

  /** Spells an IPv6 address in one way, so that members can be compared. */
  public QuorumMember {
    if (address.contains(":")) {
      try {
        address = InetAddress.getByName("[" + address + "]").getHostAddress();
      } catch (UnknownHostException e) {
        throw new IllegalArgumentException("'" + address + "' is no IP address", e);
      }
    }
  }

  /** Returns the members of a configuration, by number. */
  public static List<QuorumMember> parse(String configuration) {
    return LINE.matcher(configuration)
        .results()
        .map(
            line ->
                new QuorumMember(
                    Integer.parseInt(line.group(1)),
                    line.group(2),
                    line.group(3).equals("participant")))
        .sorted(Comparator.comparingInt(QuorumMember::number))
        .toList();
  }

  public String line() {
    return "server."
        + number
        + "="
        + Machine.at(address, Machine.QUORUM_PORT)
        + ":"
        + Machine.ELECTION_PORT
        + (voter ? ":participant" : ":observer");
  }
}
