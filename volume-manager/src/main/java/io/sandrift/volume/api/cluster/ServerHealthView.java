package io.sandrift.volume.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One server in the cluster's status.
 *
 * @param registration null if the server is down
 * @param roles null if the server is down
 * @param missing why its usage isn't known
 * @param removed whether its copies are being made elsewhere; null unless it is down
 * @param usage null if it hasn't answered
 */
public record ServerHealthView(
    String id,
    @JsonUnwrapped @Nullable Registration registration,
    @Nullable List<String> roles,
    @Nullable Instant maintenanceUntil,
    OpenEnum<Health> health,
    @Nullable String missing,
    @Nullable Boolean removed,
    @JsonUnwrapped @Nullable Usage usage) {

  /** The health of a server's process. It says nothing of single disks. */
  public enum Health {
    OK,
    NEARLY_FULL,
    FULL,
    DAMAGED,
    SILENT,
    FAILED,
    GONE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * What a server has reported about its store and its sessions.
   *
   * @param deadDisks those that are missing, hung or failed; null if its release doesn't report
   *     them
   */
  public record Usage(
      long capacityBytes, long allocatedBytes, int sessions, @Nullable List<String> deadDisks) {}

  /** A server that holds copies, and isn't registered. */
  public static ServerHealthView down(
      String id, @Nullable Instant maintenanceUntil, boolean isRemoved) {
    return new ServerHealthView(
        id, null, null, maintenanceUntil, OpenEnum.of(Health.GONE), "it is down", isRemoved, null);
  }

  /** A server that can't start, and so hasn't registered. */
  public static ServerHealthView failed(String id) {
    return new ServerHealthView(id, null, null, null, OpenEnum.of(Health.FAILED), null, null, null);
  }
}
