package io.sandrift.load.ensemble.roster;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The list of the machines that belong to the cluster, and of the tokens with which others may
 * join. Both are in one znode, so that a token admits exactly one machine.
 */
public record Roster(int nextNumber, List<Machine> machines, List<Invitation> invitations) {

  static final int MAX_INVITATIONS = 1000;

  /** How long an expired token can be told from an unknown one. */
  private static final Duration EXPIRED_TOKEN_RETENTION = Duration.ofDays(7);

  private static final String NEW_TOKEN = "; make a new one with 'sandrift cluster token'";

  /**
   * A token, without its secret.
   *
   * @param usedBy the name of the machine that it has admitted; empty if none
   */
  public record Invitation(String hash, long endMillis, String usedBy) {

    private static final int ID_DIGITS = 8;

    /** The name under which an administrator sees the token with this hash. */
    public static String idOf(String hash) {
      return hash.substring(0, Math.min(hash.length(), ID_DIGITS));
    }
  }

  public Roster {
    machines = List.copyOf(machines);
    invitations = List.copyOf(invitations);
  }

  public static Roster of(Machine founder) {
    return new Roster(founder.number() + 1, List.of(founder), List.of());
  }

  public Optional<Machine> named(String name) {
    return machines.stream().filter(machine -> machine.name().equals(name)).findFirst();
  }

  /** Whether this member was given its number, and has been removed since. */
  public boolean hasRemoved(int number) {
    return number < nextNumber && machines.stream().noneMatch(each -> each.number() == number);
  }

  /** Adds a token, and forgets the oldest ones. */
  public Roster invite(String hash, Instant end, Instant now) {
    if (invitations.stream().anyMatch(each -> each.hash().equals(hash))) {
      return this;
    }
    Stream<Invitation> kept =
        invitations.stream()
            .filter(each -> each.endMillis() > now.minus(EXPIRED_TOKEN_RETENTION).toEpochMilli());
    return new Roster(
        nextNumber,
        machines,
        Stream.concat(Stream.of(new Invitation(hash, end.toEpochMilli(), "")), kept)
            .limit(MAX_INVITATIONS)
            .toList());
  }

  /** The tokens with which a machine can still join, the newest first. */
  public List<Invitation> openInvitations(Instant now) {
    return invitations.stream()
        .filter(each -> each.usedBy().isEmpty() && each.endMillis() >= now.toEpochMilli())
        .toList();
  }

  /** Revokes the chosen tokens. A used one stays, so that its machine can finish joining. */
  public Roster withoutUnused(Predicate<Invitation> isChosen) {
    return new Roster(
        nextNumber,
        machines,
        invitations.stream()
            .filter(each -> !each.usedBy().isEmpty() || !isChosen.test(each))
            .toList());
  }

  public Roster withoutInvitations() {
    return new Roster(nextNumber, machines, List.of());
  }

  /**
   * @throws JoinRefusedException unless the token admits this machine
   */
  public void requireInvited(String hash, Machine joiner, Instant now) {
    Invitation invitation =
        invitations.stream()
            .filter(each -> each.hash().equals(hash))
            .findFirst()
            .orElseThrow(
                () ->
                    new JoinRefusedException(
                        true, "the cluster doesn't know this token" + NEW_TOKEN));
    if (!invitation.usedBy().isEmpty()
        && named(invitation.usedBy()).filter(user -> isRepeated(user, joiner)).isEmpty()) {
      throw new JoinRefusedException(
          true, "this token was already used, by " + invitation.usedBy() + NEW_TOKEN);
    }
    Instant end = Instant.ofEpochMilli(invitation.endMillis());
    if (now.isAfter(end)) {
      throw new JoinRefusedException(
          true, "this token expired at " + end.truncatedTo(ChronoUnit.SECONDS) + NEW_TOKEN);
    }
  }

  /**
   * Uses up a token, and gives the joiner a number. Repeating a join changes nothing more.
   *
   * @param mayReplace whether the joiner has shown that it is the machine of that name, reinstalled
   * @param running the numbers of the members that run
   * @throws JoinRefusedException if the token is bad, or the name or address is taken
   */
  public Roster admit(
      String hash, Machine joiner, boolean mayReplace, Set<Integer> running, Instant now) {
    requireInvited(hash, joiner, now);
    List<Invitation> used =
        invitations.stream()
            .map(
                each ->
                    each.hash().equals(hash)
                        ? new Invitation(hash, each.endMillis(), joiner.name())
                        : each)
            .toList();
    if (machines.stream().anyMatch(each -> each.withNumber(0).equals(joiner.withNumber(0)))) {
      return new Roster(nextNumber, machines, used);
    }
    List<Machine> others =
        machines.stream().filter(each -> !isReplaced(each, joiner, mayReplace, running)).toList();
    return new Roster(
        nextNumber + 1,
        Stream.concat(others.stream(), Stream.of(joiner.withNumber(nextNumber))).toList(),
        used);
  }

  private static boolean isRepeated(Machine known, Machine joiner) {
    return known.attempt().equals(joiner.attempt());
  }

  private static boolean isReplaced(
      Machine known, Machine joiner, boolean mayReplace, Set<Integer> running) {
    if (isRepeated(known, joiner)) {
      return true;
    }
    if (known.name().equals(joiner.name())) {
      if (running.contains(known.number())) {
        throw new JoinRefusedException(
            false,
            "the name %s is taken by the running machine at %s; choose another with --name, after 'sandrift cluster reset --force' if this is a clone of it. If that is this machine, and it has only just stopped, repeat this in a minute"
                .formatted(known.name(), known.address()));
      }
      if (!mayReplace && !(known.witness() && joiner.witness())) {
        throw new JoinRefusedException(
            false,
            "the name %s is taken by the machine at %s; if this is that machine, mount its disks first, or else choose another --name"
                .formatted(known.name(), known.address()));
      }
      return true;
    }
    if (known.address().equals(joiner.address())) {
      throw new JoinRefusedException(
          false,
          "the address %s belongs to machine %s; if that one is gone for good, run 'sandrift server remove %s' first"
              .formatted(known.address(), known.name(), known.name()));
    }
    return false;
  }

  public Roster withAddress(int number, String address) {
    return new Roster(
        nextNumber,
        machines.stream()
            .map(each -> each.number() == number ? each.withAddress(address) : each)
            .toList(),
        invitations);
  }

  public Roster withLeaving(int number, boolean isLeaving) {
    return new Roster(
        nextNumber,
        machines.stream()
            .map(each -> each.number() == number ? each.withLeaving(isLeaving) : each)
            .toList(),
        invitations);
  }

  /** Removes a machine, unless it is no longer leaving. */
  public Roster withoutLeaver(int number) {
    return new Roster(
        nextNumber,
        machines.stream().filter(each -> each.number() != number || !each.leaving()).toList(),
        invitations);
  }
}
