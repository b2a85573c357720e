package io.sandrift.volume.balance;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * How the replicas on a disk or server are used, depending on whether the data planner has found it
 * slow: normally, avoided for reads and as primaries, or also taken out of the in-sync set while
 * replacements are built.
 */
public enum Standing {
  NORMAL,
  /** They get every write, but lead and answer reads only where no other copy can. */
  AVOIDED,
  /** Avoided, and out of the in-sync set while the replacement is built. */
  ASIDE;

  @JsonValue
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
