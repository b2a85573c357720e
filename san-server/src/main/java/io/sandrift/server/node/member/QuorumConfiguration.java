package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import java.util.List;

/**
 * One version of ZooKeeper's dynamic configuration: the list of the ensemble's voters and
 * observers.
 *
 * @param version rises with each change of the list; 0 until a leader has confirmed it
 */
record QuorumConfiguration(long version, List<QuorumMember> seats) {

  QuorumConfiguration {
    seats = List.copyOf(seats);
  }

  boolean hasSeveralVoters() {
    return seats.stream().filter(QuorumMember::voter).count() > 1;
  }

  boolean hasOnlyVoter(Machine machine) {
    return seats.stream()
        .filter(QuorumMember::voter)
        .map(QuorumMember::number)
        .toList()
        .equals(List.of(machine.number()));
  }
}
