package io.sandrift.server.disks;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * One disk, as users see it.
 *
 * @param advice what is wrong and what to do; empty if all is well
 * @param volumes how many lineages have a home on it
 */
public record DiskStatus(
    String server,
    String name,
    String path,
    State state,
    String advice,
    long capacityBytes,
    long usedBytes,
    int volumes) {
  public enum State {
    OK,
    DRAINING,
    DRAINED,
    REMOVING,
    MISSING,
    HUNG,
    FAILED,
    /** Its server doesn't answer. */
    UNKNOWN;

    @JsonValue
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether its copies can't be used. */
  public boolean lacksCopies() {
    return state == State.MISSING || state == State.HUNG || state == State.FAILED;
  }

  public String trouble() {
    return "disk %s:%s is %s: %s".formatted(server, name, state, advice);
  }
}
