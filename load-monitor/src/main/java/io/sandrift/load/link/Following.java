package io.sandrift.load.link;

import io.sandrift.load.membership.ServerId;

/** How much of a volume the data planner brings to the server of the volume's session. */
public enum Following {
  /** The volume stays as it is, for example because several sessions share it. */
  NOTHING,
  /** That server becomes the primary wherever it has a copy. No data move. */
  PRIMARIES,
  /** The remaining primaries are also copied there, which makes it the home server. */
  COPIES;

  /** The spread once a session has stayed at a server. */
  public DataSpread after(DataSpread now, ServerId session) {
    return switch (this) {
      case NOTHING -> now;
      case PRIMARIES -> now.afterHandover(session);
      case COPIES -> now.afterCopying(session);
    };
  }
}
