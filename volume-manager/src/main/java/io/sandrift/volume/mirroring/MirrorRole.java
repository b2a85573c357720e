package io.sandrift.volume.mirroring;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** What one site does for a mirror. Hosts can use the volumes only in the role {@link #ACTIVE}. */
public enum MirrorRole {
  ACTIVE,

  /** The site is fencing its hosts, and will then take the final recovery point. */
  CLOSING,

  /** The volumes are closed, and equal the final point. Either site can be promoted. */
  DEMOTED,

  /** The site copies the other site's recovery points. */
  STANDBY,

  /** The site is discarding a half-copied point, and will then be active. */
  OPENING;

  @JsonValue
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
