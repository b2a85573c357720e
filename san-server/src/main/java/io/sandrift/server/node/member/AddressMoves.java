package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.json.Json;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A change of machines' IP addresses, as a map from old address to new, which can be applied to the
 * ZooKeeper configuration and the roster (the list of the cluster's machines).
 *
 * <p>ZooKeeper members keep their numbers, votes and data, so two quorums can't form, however many
 * machines know of the change. Pending changes are kept in a file until the roster has them.
 * Applying them is idempotent.
 */
public record AddressMoves(Map<String, String> addresses) {
  private static final int FORMAT = 1;

  /**
   * @throws IllegalArgumentException if an address is unknown, or would be used twice
   */
  public void check(Collection<String> known) {
    addresses.forEach(
        (from, to) -> {
          if (!known.contains(from) && !known.contains(to)) {
            throw new IllegalArgumentException(
                "no machine has the address %s; the machines are at %s. If one of these was mistyped, give --moved WRONG=RIGHT"
                    .formatted(from, String.join(", ", known)));
          }
          if (addresses.containsKey(to)
              || known.stream().map(this::after).filter(to::equals).count() > 1) {
            throw new IllegalArgumentException(
                to
                    + " is another machine's address; move that machine first, in a step of its own");
          }
        });
  }

  public String after(String address) {
    return addresses.getOrDefault(address, address);
  }

  public Roster applyTo(Roster roster) {
    return new Roster(
        roster.nextNumber(),
        roster.machines().stream().map(each -> each.withAddress(after(each.address()))).toList(),
        roster.invitations());
  }

  /** Moves a machine's own address, and the same one where hosts or administrators use it. */
  public MachineState applyToOwn(MachineState state) {
    MachineState.Networks networks = state.networks();
    return state
        .with(state.machine().withAddress(after(state.machine().address())))
        .with(
            new MachineState.Networks(
                networks.hosts().stream().map(this::after).distinct().toList(),
                after(networks.admin()),
                networks.names(),
                after(networks.copies())));
  }

  /** What is left to do after the waiting moves: A=C after a mistyped A=B becomes B=C. */
  public AddressMoves remaining(ClusterDirectory directory) throws IOException {
    AddressMoves earlier = waiting(directory);
    List<String> known = directory.seats().stream().map(QuorumMember::address).toList();
    Map<String, String> left = new TreeMap<>(addresses);
    left.keySet().retainAll(known);
    addresses.forEach((from, to) -> left.putIfAbsent(earlier.after(from), to));
    left.entrySet().removeIf(pair -> pair.getKey().equals(pair.getValue()));
    return new AddressMoves(left);
  }

  /**
   * Drops the waiting moves, which don't apply to a machine that creates or joins a cluster again.
   */
  public static void forget(ClusterDirectory directory) throws IOException {
    Files.deleteIfExists(file(directory));
  }

  private List<QuorumMember> moved(List<QuorumMember> seats) {
    return seats.stream()
        .map(seat -> new QuorumMember(seat.number(), after(seat.address()), seat.voter()))
        .toList();
  }

  /** Rewrites every list of members on this machine. Its member must be stopped. */
  public void save(ClusterDirectory directory) throws IOException {
    // Earlier moves that still wait may have had a typing error, which these correct.
    Map<String, String> all = new TreeMap<>(addresses);
    waiting(directory).addresses().forEach((from, to) -> all.putIfAbsent(from, after(to)));
    directory.write(file(directory), Json.stored(FORMAT, new AddressMoves(all)));
    for (Path list : MemberConfiguration.lists(directory)) {
      directory.write(
          list,
          Files.readAllLines(list).stream()
              .map(
                  line ->
                      moved(QuorumMember.parse(line)).stream()
                          .map(QuorumMember::line)
                          .findAny()
                          .orElse(line))
              .collect(Collectors.joining("\n", "", "\n")));
    }
    directory.saveMembers(moved(directory.seats()));
  }

  /** Gives the waiting moves to the roster, before a leader makes the configuration match that. */
  static void deliver(ClusterDirectory directory, RosterZnodes znodes) throws IOException {
    if (Files.exists(file(directory))) {
      znodes.update(waiting(directory)::applyTo);
      Files.delete(file(directory));
    }
  }

  static AddressMoves waiting(ClusterDirectory directory) throws IOException {
    return Files.exists(file(directory))
        ? Json.readStored(Files.readAllBytes(file(directory)), FORMAT, AddressMoves.class)
        : new AddressMoves(Map.of());
  }

  private static Path file(ClusterDirectory directory) {
    return directory.path().resolve("moves.json");
  }
}
