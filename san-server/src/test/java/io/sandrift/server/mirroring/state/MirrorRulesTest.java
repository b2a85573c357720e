package io.sandrift.server.mirroring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.mirroring.MirrorRole;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Searches all orders of commands, steps and messages at two sites. */
@Tag("S11")
class MirrorRulesTest {

  /** The search ends where the sites have taken this many final points. */
  private static final int MAX_FINAL_POINTS = 3;

  private static final int MAX_FORCED_EPOCH = 4;

  /**
   * One site.
   *
   * @param data counts the writes that its volumes have
   * @param point its newest point
   * @param reports every role that it has had, which the other site may read at any later time
   * @param requests every hand-over that it has asked for, which may arrive at any later time
   */
  private record Side(
      SiteRole role, int data, String point, Set<SiteRole> reports, Set<List<Object>> requests) {

    Side in(SiteRole next) {
      return new Side(next, data, point, with(reports, next), requests);
    }

    Side having(int newData, String newPoint) {
      return new Side(role, newData, newPoint, reports, requests);
    }
  }

  /** Both sites, seen from the one that acts next. */
  private record World(Side own, Side other, int finalPoints) {

    World acting(Side next) {
      return new World(next, other, finalPoints);
    }
  }

  @Test
  void withoutForceOnlyOneSiteIsActiveAndItHasEveryWrite() {
    Set<World> all = reachable(start(), false);

    assertThat(all).hasSizeGreaterThan(1000).anyMatch(world -> world.own.role.epoch() == 4);
    assertThat(all)
        .noneMatch(world -> world.own.role.admitsWrites() && world.other.role.admitsWrites());
    assertThat(all)
        .noneMatch(
            world -> world.own.role.is(MirrorRole.ACTIVE) && world.own.data < world.other.data);
  }

  @Test
  void withoutForceSomeSiteCanAlwaysBecomeActive() {
    for (World world : reachable(start(), false)) {
      if (world.own.role.is(MirrorRole.STANDBY) && world.other.role.is(MirrorRole.STANDBY)) {
        assertThat(
                Stream.of(
                    MirrorRules.observe(world.own.role, world.own.point, world.other.role),
                    MirrorRules.observe(world.other.role, world.other.point, world.own.role)))
            .as("%s", world)
            .anyMatch(role -> role.is(MirrorRole.OPENING));
      }
    }
  }

  @Test
  void sitesThatAreBothActiveNeverHaveTheSameEpoch() {
    assertThat(reachable(new World(start().own, start().other, MAX_FINAL_POINTS - 1), true))
        .filteredOn(world -> world.own.role.admitsWrites() && world.other.role.admitsWrites())
        .isNotEmpty()
        .noneMatch(world -> world.own.role.epoch() == world.other.role.epoch());
  }

  @Test
  void onlyAFormerStandbyIsRolledBackWhenItOpens() {
    SiteRole closing = MirrorRules.demote(SiteRole.FIRST);

    assertThat(MirrorRules.force(closing, 0).wasStandby()).isFalse();
    assertThat(MirrorRules.resume(MirrorRules.closed(closing, "final")).wasStandby()).isFalse();
    assertThat(MirrorRules.force(MirrorRules.force(SiteRole.following(closing), 0), 9).wasStandby())
        .isTrue();
  }

  @Test
  void aStandbyThatLacksTheFinalPointIgnoresAHandOver() {
    SiteRole standby = SiteRole.following(SiteRole.FIRST);
    SiteRole handedOver =
        MirrorRules.handOver(
            MirrorRules.closed(MirrorRules.demote(SiteRole.FIRST), "final"), 1, "final");

    assertThat(MirrorRules.observe(standby, "older", handedOver)).isEqualTo(standby);
  }

  private static World start() {
    SiteRole standby = SiteRole.following(SiteRole.FIRST);
    return new World(
        new Side(SiteRole.FIRST, 1, "", Set.of(SiteRole.FIRST), Set.of()),
        new Side(standby, 0, "", Set.of(standby), Set.of()),
        0);
  }

  private static Set<World> reachable(World start, boolean mayForce) {
    Set<World> seen = new HashSet<>(Set.of(start));
    Deque<World> open = new ArrayDeque<>(seen);
    while (!open.isEmpty()) {
      next(open.remove(), mayForce).stream().filter(seen::add).forEach(open::add);
    }
    return seen;
  }

  private static List<World> next(World world, boolean mayForce) {
    Side own = world.own;
    Side other = world.other;
    List<World> next = new ArrayList<>(List.of(new World(other, own, world.finalPoints)));
    next.add(world.acting(own.in(MirrorRules.demote(own.role))));
    next.add(world.acting(own.in(MirrorRules.resume(own.role))));
    if (own.role.is(MirrorRole.OPENING)) {
      // Hosts write as soon as it is open.
      int data = own.data < other.data ? own.data : world.finalPoints + 1;
      next.add(world.acting(own.in(MirrorRules.opened(own.role)).having(data, own.point)));
    }
    if (own.role.is(MirrorRole.CLOSING) && world.finalPoints < MAX_FINAL_POINTS) {
      String point = "final-" + world.finalPoints;
      next.add(
          new World(
              own.in(MirrorRules.closed(own.role, point)).having(own.data, point),
              other,
              world.finalPoints + 1));
    }
    if (own.role.is(MirrorRole.STANDBY)
        && other.role.is(MirrorRole.DEMOTED)
        && own.role.epoch() == other.role.epoch()) {
      next.add(world.acting(own.having(other.data, other.point)));
    }
    if (own.role.is(MirrorRole.STANDBY) && !own.point.isEmpty()) {
      next.add(
          world.acting(
              new Side(
                  own.role,
                  own.data,
                  own.point,
                  own.reports,
                  with(own.requests, List.of(own.role.epoch(), own.point)))));
    }
    for (List<Object> request : other.requests) {
      next.add(
          world.acting(
              own.in(
                  MirrorRules.handOver(own.role, (Long) request.get(0), (String) request.get(1)))));
    }
    for (SiteRole report : other.reports) {
      next.add(world.acting(own.in(MirrorRules.observe(own.role, own.point, report))));
      SiteRole forced = MirrorRules.force(own.role, report.epoch());
      if (mayForce && forced.epoch() < MAX_FORCED_EPOCH) {
        next.add(world.acting(own.in(forced)));
      }
    }
    return next;
  }

  private static <T> Set<T> with(Set<T> set, T element) {
    return Stream.concat(set.stream(), Stream.of(element)).collect(Collectors.toUnmodifiableSet());
  }
}
