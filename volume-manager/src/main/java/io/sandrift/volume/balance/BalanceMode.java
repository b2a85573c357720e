package io.sandrift.volume.balance;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * How much automatic rebalancing the data planner may do: nothing, only give advice, change which
 * replicas are primary and serve reads, or also move data and throttle volumes. Each mode includes
 * those before it.
 */
public enum BalanceMode {
  OFF,
  /** Reports slow disks and servers, and says what it would do. */
  ADVISE,
  /** Chooses which copy is read and which is primary. */
  ROLES,
  /** Also sets slow copies aside, moves partitions, and limits busy neighbours. */
  FULL;

  /**
   * @throws IllegalArgumentException if there is no such mode
   */
  public static BalanceMode parse(String text) {
    return Stream.of(values())
        .filter(mode -> mode.name().equalsIgnoreCase(text.strip()))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "mode '" + text + "' is not off, advise, roles or full"));
  }

  public boolean allows(BalanceMode other) {
    return compareTo(other) >= 0;
  }

  @JsonValue
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
