package io.sandrift.server.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets an answer go once it is certain that no other server has taken over since the request came:
 * by the leases of all members, or, where clocks can't be relied on, by asking all members each
 * time, once for all that wait.
 */
final class Assurance {

  private final Surroundings around;
  private final PartitionId partition;
  private final Collection<Member> members;
  private final boolean hasLeases;
  private final Consumer<Member> refused;
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  /** Those that the members are being asked for, without leases. */
  private List<Runnable> asked = List.of();

  private Set<Member> awaited = new HashSet<>();

  /**
   * @param members the servers that the primary has links to; maintained by the primary
   * @param refused told of a member that doesn't confirm
   */
  Assurance(
      Surroundings around,
      PartitionId partition,
      Collection<Member> members,
      boolean hasLeases,
      Consumer<Member> refused) {
    this.around = around;
    this.partition = partition;
    this.members = members;
    this.hasLeases = hasLeases;
    this.refused = refused;
  }

  /** Whether an answer may go now. Without leases only a server that is alone knows. */
  private boolean isSure() {
    long now = around.now();
    for (Member member : members) {
      if (member.isCounted && (!hasLeases || !member.lets(now))) {
        return false;
      }
    }
    return true;
  }

  /** Until when answers may go if the members stay the same; {@code now} if none may. */
  long sureUntil(long now) {
    long left = Leases.SERVE;
    for (Member member : members) {
      if (member.isCounted) {
        Term lease = member.lease;
        left =
            hasLeases && lease != null && member.lets(now)
                ? Math.min(left, lease.until() - now)
                : 0;
      }
    }
    return now + left;
  }

  /**
   * @param answer run when it may go, perhaps before this returns
   */
  void whenSure(Runnable answer) {
    if (isSure()) {
      answer.run();
    } else {
      waiting.add(answer);
      check();
    }
  }

  /** A lease was renewed, or the members have changed. */
  void check() {
    if (hasLeases) {
      while (!waiting.isEmpty() && isSure()) {
        waiting.remove().run();
      }
      return;
    }
    if (!asked.isEmpty()) {
      awaited.removeIf(member -> !member.isCounted);
      if (awaited.isEmpty()) {
        List<Runnable> sure = asked;
        asked = List.of();
        sure.forEach(Runnable::run);
      }
    }
    if (asked.isEmpty() && !waiting.isEmpty()) {
      askAll();
    }
  }

  private void askAll() {
    List<Member> counted = members.stream().filter(member -> member.isCounted).toList();
    if (counted.stream().anyMatch(m -> m.isLost || m.step.compareTo(Member.Step.COPYING) <= 0)) {
      return;
    }
    asked = new ArrayList<>(waiting);
    waiting.clear();
    awaited = new HashSet<>(counted);
    for (Member member : counted) {
      member.ask(
          new Message.Confirm(partition, member.link),
          Member.PATIENCE_WITH_WRITES,
          answer -> {
            if (answer == Answer.Plain.DONE) {
              awaited.remove(member);
              check();
            } else {
              refused.accept(member);
            }
          });
    }
    if (counted.isEmpty()) {
      check();
    }
  }
}
