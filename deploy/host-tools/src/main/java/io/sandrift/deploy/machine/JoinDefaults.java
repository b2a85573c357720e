package io.sandrift.deploy.machine;

import io.sandrift.server.node.member.JoinMessages.KnownMachine;
import io.sandrift.server.node.member.MachineProfile;
import io.sandrift.server.node.setup.LocalAddress;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.network.Network;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Computes the defaults for a joining machine, such as its addresses and uid. A reinstalled machine
 * gets its former setup; a new one gets its own addresses in the subnets that the other servers
 * use. It does no I/O.
 *
 * @param name the joiner's
 * @param own the addresses that it has
 */
record JoinDefaults(String name, List<KnownMachine> machines, List<LocalAddress> own) {

  /** The machine before its reinstall. */
  Optional<KnownMachine> former() {
    return machines.stream().filter(each -> each.machine().name().equals(name)).findFirst();
  }

  /** The addresses of the other machines. */
  List<String> taken() {
    return machines.stream()
        .filter(each -> !each.machine().name().equals(name))
        .flatMap(
            each -> Stream.concat(Stream.of(each.machine().address()), each.profile().addresses()))
        .toList();
  }

  /**
   * The uid that the server should have, so that it can use the others' files in a shared
   * directory.
   */
  Optional<Integer> uid() {
    return Stream.concat(former().stream(), servers())
        .map(each -> each.profile().uid())
        .filter(uid -> uid != 0)
        .findFirst();
  }

  /**
   * The joiner's addresses for one kind of traffic; empty if that has no network of its own.
   *
   * @param address the joiner's address for the other machines
   * @param option the one that would name them
   * @throws CommandFailure if the joiner has no place in those networks, or several in one
   */
  List<String> addresses(
      Function<MachineProfile, List<LocalAddress>> kind, String address, String option) {
    List<LocalAddress> before = former().map(KnownMachine::profile).map(kind).orElse(List.of());
    List<String> ips = own.stream().map(LocalAddress::ip).toList();
    if (!before.isEmpty()
        && before.stream().allMatch(each -> each.isLoopback() || ips.contains(each.ip()))) {
      return before.stream().map(LocalAddress::ip).toList();
    }
    List<Network> subnets = subnets(kind);
    Set<String> found = new LinkedHashSet<>();
    for (Network subnet : subnets) {
      List<String> here = new ArrayList<>(LocalAddress.within(subnet, own));
      here.removeAll(taken());
      if (here.contains(address)) {
        found.add(address);
      } else if (here.size() <= 1) {
        found.addAll(here);
      } else {
        throw refusal(option, List.of(subnet), Words.listed(here));
      }
    }
    if (found.isEmpty() && !subnets.isEmpty()) {
      throw refusal(option, subnets, "no address");
    }
    return List.copyOf(found);
  }

  /** The subnets in which other servers have a portal, and the joiner has no address. */
  List<Network> missingHostSubnets() {
    return subnets(MachineProfile::hosts).stream()
        .filter(each -> LocalAddress.within(each, own).isEmpty())
        .toList();
  }

  private List<Network> subnets(Function<MachineProfile, List<LocalAddress>> kind) {
    return servers()
        .filter(each -> hasOwnNetwork(each, kind))
        .flatMap(each -> kind.apply(each.profile()).stream())
        .filter(each -> !each.isLoopback())
        .map(LocalAddress::subnet)
        .distinct()
        .toList();
  }

  private static boolean hasOwnNetwork(
      KnownMachine server, Function<MachineProfile, List<LocalAddress>> kind) {
    return kind.apply(server.profile()).stream()
        .anyMatch(each -> !each.ip().equals(server.machine().address()));
  }

  private Stream<KnownMachine> servers() {
    return machines.stream().filter(each -> !each.machine().witness());
  }

  private static CommandFailure refusal(String option, List<Network> subnets, String has) {
    return new CommandFailure(
        ExitCode.CONFLICT,
        "the cluster's servers have their %s in %s, where this machine has %s; name its address for that with %s"
            .formatted(option, Words.listed(subnets), has, option));
  }
}
