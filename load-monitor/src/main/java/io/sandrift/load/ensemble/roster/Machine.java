package io.sandrift.load.ensemble.roster;

/**
 * A machine of the cluster, which runs a member of the ZooKeeper ensemble.
 *
 * @param number its member's id in ZooKeeper; never used twice
 * @param name also the id of its server
 * @param address an IP address, without brackets
 * @param zone its failure domain; empty if it shares none with other machines
 * @param witness whether it runs no server
 * @param attempt a random id by which a repeated join is recognised
 * @param leaving whether it is being removed, and must stop voting
 */
public record Machine(
    int number,
    String name,
    String address,
    String zone,
    boolean witness,
    String attempt,
    boolean leaving) {

  public static final int CLIENT_PORT = 3262;
  public static final int QUORUM_PORT = 3263;
  public static final int ELECTION_PORT = 3264;
  public static final int JOIN_PORT = 3265;

  public Machine withNumber(int newNumber) {
    return new Machine(newNumber, name, address, zone, witness, attempt, leaving);
  }

  public Machine withAddress(String newAddress) {
    return new Machine(number, name, newAddress, zone, witness, attempt, leaving);
  }

  Machine withLeaving(boolean isLeaving) {
    return new Machine(number, name, address, zone, witness, attempt, isLeaving);
  }

  /** Machines with the same result may fail together. */
  String failureDomain() {
    return zone.isEmpty() ? address : zone;
  }

  /** Returns {@code host:port}, with an IPv6 address in brackets. */
  public static String at(String address, int port) {
    return (address.contains(":") ? "[" + address + "]" : address) + ":" + port;
  }
}
