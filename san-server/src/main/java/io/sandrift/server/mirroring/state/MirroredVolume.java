package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A volume of a mirror at this site.
 *
 * @param key identifies it at both sites: the id that it has at the site where it joined
 * @param saveAs the snapshot that must save its data before the mirror overwrites them, because
 *     they are a user's; empty if there is nothing to save
 * @param source at a standby, its source as of the last round; null before that
 * @param departure null unless it has left the mirror
 */
public record MirroredVolume(
    VolumeId key,
    VolumeId id,
    String saveAs,
    @Nullable SourceTraits source,
    @Nullable Departure departure) {

  public static MirroredVolume of(VolumeId key, VolumeId id) {
    return new MirroredVolume(key, id, "", null, null);
  }

  public MirroredVolume savingAs(String snapshot) {
    return new MirroredVolume(key, id, snapshot, source, departure);
  }

  /**
   * A volume that left under 0.7 has no snapshot of its last state, which a rollback would drop.
   */
  public MirroredVolume savingUnknownState(Instant now) {
    return lastPoint().isEmpty() ? savingAs(Names.stamped("last-state", now)) : this;
  }

  public MirroredVolume following(@Nullable SourceTraits traits) {
    return new MirroredVolume(key, id, saveAs, traits, departure);
  }

  MirroredVolume with(@Nullable Departure other) {
    return new MirroredVolume(key, id, saveAs, source, other);
  }

  /** Changes nothing unless it has left the mirror. */
  MirroredVolume changingDeparture(UnaryOperator<Departure> change) {
    return departure == null ? this : with(change.apply(departure));
  }

  public boolean staysUntilReleased() {
    return departure != null && departure.isHeld();
  }

  /** See {@link Departure#lastPoint}; empty if it hasn't left. */
  public String lastPoint() {
    return departure == null ? "" : departure.lastPoint();
  }
}
