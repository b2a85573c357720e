package io.sandrift.volume.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A server, as far as draining and stopping it are concerned.
 *
 * @param portals null if the server is down
 * @param admin the address of its admin API; null if it is down
 * @param balancing null if it is down
 * @param maintenanceUntil only during a maintenance; such a server is listed even while it is gone
 * @param stopImpact null in a list, and if the server is down
 */
public record ServerView(
    String id,
    @Nullable List<String> portals,
    @Nullable String admin,
    OpenEnum<State> state,
    boolean draining,
    long sessions,
    @JsonUnwrapped @Nullable Balancing balancing,
    @Nullable Instant maintenanceUntil,
    @JsonUnwrapped @Nullable StopImpact stopImpact) {

  /** Whether a server reports its load. One that is dead or gone is no longer registered. */
  public enum State {
    STARTING,
    ALIVE,
    SUSPECT,
    DEAD,
    GONE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A server's part in the distribution of sessions.
   *
   * @param pressure 0 for an idle server, and 1 for a saturated one
   */
  public record Balancing(double pressure, boolean master, List<String> serviceClasses) {}

  /**
   * The volumes whose hosts would wait while the server is stopped. A request may limit the names,
   * but not the counts.
   *
   * @param onlyCopyOfCount the full length of onlyCopyOf
   * @param onlyCopyOf volumes with a partition whose only copy in sync is here; not in lists
   * @param neededForWritesOfCount the full length of neededForWritesOf
   * @param neededForWritesOf volumes whose writes would wait for min-in-sync without it; not in
   *     lists
   * @param jointStopCost what happens if it stops together with the drained servers; null if
   *     nothing does
   * @param unmovableSessions says which sessions stay because their hosts couldn't log in again,
   *     and what to do; null if there is none
   */
  public record StopImpact(
      int onlyCopyOfCount,
      List<String> onlyCopyOf,
      int neededForWritesOfCount,
      List<String> neededForWritesOf,
      @Nullable String jointStopCost,
      @Nullable String unmovableSessions) {}

  /** A server that isn't registered. */
  public static ServerView down(String id, boolean isDraining, @Nullable Instant maintenanceUntil) {
    return new ServerView(
        id, null, null, OpenEnum.of(State.GONE), isDraining, 0, null, maintenanceUntil, null);
  }

  public ServerView with(StopImpact impact) {
    return new ServerView(
        id, portals, admin, state, draining, sessions, balancing, maintenanceUntil, impact);
  }

  /** As in {@link StopImpact}; empty if that is absent. */
  public List<String> onlyCopyOf() {
    return stopImpact == null ? List.of() : stopImpact.onlyCopyOf();
  }

  /** As in {@link StopImpact}; empty if that is absent. */
  public List<String> neededForWritesOf() {
    return stopImpact == null ? List.of() : stopImpact.neededForWritesOf();
  }

  /** As in {@link StopImpact}; null if that is absent. */
  public @Nullable String jointStopCost() {
    return stopImpact == null ? null : stopImpact.jointStopCost();
  }

  /** As in {@link StopImpact}; null if that is absent. */
  public @Nullable String unmovableSessions() {
    return stopImpact == null ? null : stopImpact.unmovableSessions();
  }
}
