package io.sandrift.volume.catalog;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Objects;
import java.util.UUID;

/**
 * Identifies a volume for as long as its bytes exist. A name can be reused after its volume was
 * deleted, but an id can't, so an old volume's data are never mistaken for a new volume's.
 */
public record VolumeId(UUID value) implements Comparable<VolumeId> {

  public VolumeId {
    Objects.requireNonNull(value, "value");
  }

  /** Returns a new, unique id. */
  public static VolumeId random() {
    return new VolumeId(UUID.randomUUID());
  }

  /**
   * Returns a new, unique id of the second kind: its UUID has version 8 (RFC 9562), whereas {@link
   * #random} gives version 4. The identifier by which hosts know a volume's disk is derived from
   * the id. The kind selects the derivation, so the identifier stays the same for as long as the
   * volume exists.
   */
  public static VolumeId randomOfSecondKind() {
    UUID random = UUID.randomUUID();
    return new VolumeId(
        new UUID(
            (random.getMostSignificantBits() & ~0xf000L) | 0x8000L,
            random.getLeastSignificantBits()));
  }

  /**
   * Parses the form that {@link #toString} gives.
   *
   * @throws IllegalArgumentException if the text is no UUID
   */
  @JsonCreator
  public static VolumeId parse(String text) {
    return new VolumeId(UUID.fromString(text));
  }

  @Override
  public int compareTo(VolumeId other) {
    return value.compareTo(other.value);
  }

  @JsonValue
  @Override
  public String toString() {
    return value.toString();
  }
}
