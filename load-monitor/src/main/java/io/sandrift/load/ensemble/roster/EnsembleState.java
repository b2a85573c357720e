package io.sandrift.load.ensemble.roster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A snapshot of the ZooKeeper ensemble that Sandrift runs: its machines, which of them vote, and
 * which are running.
 *
 * @param seats ZooKeeper's configuration, by number
 * @param version the configuration's version
 * @param running the members that run, by number
 */
public record EnsembleState(
    Roster roster, List<QuorumMember> seats, long version, Map<Integer, MemberStatus> running) {

  public Set<Integer> voters() {
    return seats.stream()
        .filter(QuorumMember::voter)
        .map(QuorumMember::number)
        .collect(Collectors.toSet());
  }

  public boolean votes(Machine machine) {
    return voters().contains(machine.number());
  }

  public boolean runs(Machine machine) {
    return running.containsKey(machine.number());
  }

  public boolean leads(Machine machine) {
    MemberStatus presence = running.get(machine.number());
    return presence != null && presence.leader();
  }

  /**
   * The members in the order in which a server tries them, witnesses first. When its site is cut
   * off from the leader, each member at the other site would cost it seconds.
   */
  public List<QuorumMember> witnessesFirst() {
    List<Integer> witnesses =
        roster.machines().stream().filter(Machine::witness).map(Machine::number).toList();
    return seats.stream()
        .sorted(Comparator.comparing(seat -> !witnesses.contains(seat.number())))
        .toList();
  }

  /** How many more voters may fail. */
  public int spareVoters() {
    Set<Integer> voters = voters();
    int alive = (int) voters.stream().filter(running::containsKey).count();
    return Math.max(0, alive - (voters.size() / 2 + 1));
  }

  /**
   * Names the members that are down or catching up; empty if all run.
   *
   * @param excused the names of machines that may be down
   */
  public Optional<String> problem(Set<String> excused) {
    List<String> down = new ArrayList<>();
    List<String> sentences = new ArrayList<>();
    for (Machine each : roster.machines()) {
      if (!runs(each) && !each.leaving() && !excused.contains(each.name())) {
        catchUpOf(each)
            .ifPresentOrElse(
                progress -> sentences.add(catchingUp(each, progress)), () -> down.add(each.name()));
      }
    }
    if (!down.isEmpty()) {
      sentences.add(
          0,
          "ZooKeeper is down on %s; start sandrift-zookeeper there, or remove the machine."
              .formatted(String.join(", ", down)));
    }
    return sentences.isEmpty()
        ? Optional.empty()
        : Optional.of(String.join(" ", sentences) + " " + summary());
  }

  private static String catchingUp(Machine machine, CatchUp progress) {
    return (progress.isStalled()
            ? "ZooKeeper on %s has stopped receiving the catalog (%s); check that machine and its link."
            : "ZooKeeper on %s is catching up (%s); leave it running, since a restart begins the transfer again.")
        .formatted(machine.name(), progress.inWords());
  }

  /** Empty unless the leader is bringing that machine's member up to date. */
  public Optional<CatchUp> catchUpOf(Machine machine) {
    return running.values().stream()
        .filter(status -> status.leader() && !runs(machine))
        .flatMap(status -> Optional.ofNullable(status.catchingUp().get(machine.number())).stream())
        .findAny();
  }

  /** Says what safety the removal of a machine costs; empty if it costs none. */
  public Optional<String> costOfRemoving(Machine machine) {
    List<Machine> before = roster.machines().stream().filter(each -> !each.leaving()).toList();
    List<Machine> staying = before.stream().filter(each -> !each.equals(machine)).toList();
    int voters = VoterPlan.votersAmong(staying);
    long spare = Math.min(voters, staying.stream().filter(this::runs).count()) - (voters / 2 + 1);
    boolean losesVoters = voters < VoterPlan.votersAmong(before);
    if (machine.leaving() || !(losesVoters || spare < spareVoters())) {
      return Optional.empty();
    }
    return Optional.of(
        "without %s, %s; add a machine or a witness first to avoid that"
            .formatted(
                machine.name(),
                spare > 0
                    ? "only one machine may fail, not two"
                    : "the cluster has no failover: the loss of one more machine can stop all volumes"));
  }

  /** Says in one sentence which failures the ensemble survives. */
  public String summary() {
    List<Machine> voters = roster.machines().stream().filter(this::votes).toList();
    if (voters.size() == 1) {
      return "Only %s votes; for failover, add %s."
          .formatted(
              voters.get(0).name(),
              roster.machines().size() == 1 ? "two more machines" : "a third machine or a witness");
    }
    return voters().size()
        + " voters: "
        + switch (spareVoters()) {
          case 0 -> "no further one may fail.";
          case 1 -> "any one machine may fail.";
          default -> "any two machines may fail.";
        };
  }
}
