package io.sandrift.volume.balance;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** How the copies on a part are used. */
public enum Standing {
  NORMAL,
  /** They get every write, but lead and answer reads only where no other copy can. */
  AVOIDED,
  /** They leave their in-sync sets where the volume allows that, and are rebuilt elsewhere. */
  ASIDE;

  @JsonValue
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
