package io.sandrift.server.net.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class PathViewTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final Set<String> HOSTS = Set.of("one", "two");
  private static final Map<String, Integer> ALL = Map.of("one", 8980, "two", 8980);

  @Test
  void oneHostsTroubleMovesNoOther() {
    PathView view = new PathView(Map.of(A, missing("one"), B, missing()));

    assertThat(Stream.of("one", "two", "new").filter(host -> view.isBadFor(host, A)))
        .containsExactly("one");
  }

  @Test
  void aServerThatReachesNoHostGetsNoNewOne() {
    assertThat(new PathView(Map.of(A, missing("one", "two"), B, missing())).isBadFor("new", A))
        .isTrue();
  }

  @Test
  void theGroupPortalLeavesAServerThatMissesMoreHosts() {
    PathView view = new PathView(Map.of(A, missing("one"), B, missing()));

    assertThat(Stream.of(A, B).filter(view::hasBetterHolderThan)).containsExactly(A);
  }

  @Test
  void theGroupPortalStaysIfAllMissAsMany() {
    PathView view = new PathView(Map.of(A, missing("one"), B, missing("two")));

    assertThat(Stream.of(A, B)).noneMatch(view::hasBetterHolderThan);
  }

  @Test
  void theGroupPortalIsNotLeftToAServerThatStandsAside() {
    PathReport aside = new PathReport(HOSTS, ALL, Map.of(), Map.of(), true);

    assertThat(new PathView(Map.of(A, missing("one"), B, aside)).hasBetterHolderThan(A)).isFalse();
  }

  @Test
  void aPortThatFlapsCountsOnlyAgainstItsOwnServer() {
    ServerId c = new ServerId("c");
    PathReport seesFlaps =
        new PathReport(HOSTS, ALL, Map.of(), Map.of("c", PathFault.FLAPPING), false);
    PathView view = new PathView(Map.of(A, seesFlaps, B, seesFlaps, c, missing()));

    assertThat(Stream.of(A, B, c).filter(view::flapsAt)).containsExactly(c);
  }

  @Test
  void aPathWithASmallerMtuIsNoEvidenceAboutLargeFrames() {
    PathView view =
        new PathView(
            Map.of(
                B,
                new PathReport(
                    HOSTS, Map.of("one", 1480, "two", 8980), Map.of(), Map.of(), false)));

    assertThat(HOSTS).filteredOn(host -> view.isReached(host, 8980)).containsExactly("two");
  }

  @Test
  void oneSoundPathAmongFaultyOnesBringsNoNewHost() {
    PathView view = new PathView(Map.of(A, missing("one", "three"), B, missing()));

    assertThat(Stream.of("two", "new").filter(host -> view.isBadFor(host, A)))
        .containsExactly("new");
  }

  private static PathReport missing(String... hosts) {
    Map<String, PathFault> missed =
        Stream.of(hosts).collect(Collectors.toMap(host -> host, host -> PathFault.DOWN));
    Map<String, Integer> reached = new HashMap<>(ALL);
    reached.keySet().removeAll(missed.keySet());
    return new PathReport(HOSTS, reached, missed, Map.of(), false);
  }
}
