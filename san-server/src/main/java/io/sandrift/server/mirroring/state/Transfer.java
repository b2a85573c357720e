package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The copying of one recovery point to the standby. It is stored, so that any server can continue.
 *
 * @param base the point whose changes are copied; empty if the sites have none in common
 * @param asOf the point has every write from before this time; null if that isn't known
 * @param writer a random number of the only attempt that may write
 * @param isPrepared whether the volumes were rolled back to the base
 * @param position all before it is copied and flushed
 */
public record Transfer(
    String point,
    String base,
    List<Part> parts,
    @Nullable Instant asOf,
    long writer,
    boolean isPrepared,
    Position position) {

  /**
   * The work for one volume.
   *
   * @param id the standby volume, since a position holds for no other
   * @param sizeBytes the size of its snapshot at the other site
   * @param isCompared whether it lacks a trusted base, so that all of it is compared
   * @param losses see {@link RecoveryPoint.Part}
   */
  public record Part(VolumeId key, VolumeId id, long sizeBytes, boolean isCompared, long losses) {}

  public Transfer {
    parts = List.copyOf(parts);
  }

  /** Whether the other one does the same work, so that this one's position holds for it. */
  public boolean matches(Transfer other) {
    return point.equals(other.point) && base.equals(other.base) && parts.equals(other.parts);
  }

  public Transfer claimedBy(long attempt) {
    return new Transfer(point, base, parts, asOf, attempt, isPrepared, position);
  }

  /** No attempt continues the result, but the next one still fences this one's writer. */
  public Transfer abandoned() {
    return new Transfer(point, base, List.of(), asOf, 0, false, Position.START);
  }

  public Transfer at(Position reached) {
    return new Transfer(point, base, parts, asOf, writer, true, reached);
  }
}
