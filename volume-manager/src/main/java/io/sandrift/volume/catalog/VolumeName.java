package io.sandrift.volume.catalog;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sandrift.volume.text.Words;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A volume's name, which is also the last part of its target's iSCSI name (RFC 7143 clause 4.2.7).
 * It uses the characters that RFC 3722 allows there, except the colon.
 *
 * <p>A name that ends in a tilde and eight hexadecimal digits is <em>reserved</em>: the catalog
 * gives such names to deleted volumes, and users can't choose them.
 *
 * @param value 1 to 63 characters: lower-case letters, digits, inner hyphens and inner dots, unless
 *     it is reserved
 */
public record VolumeName(String value) implements Comparable<VolumeName> {

  /** The naming authority and the colon before a volume's name in its target's name. */
  public static final String TARGET_PREFIX = "iqn.2026-11.io.sandrift:";

  private static final Pattern FORM = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?");

  private static final Pattern RESERVED = Pattern.compile(FORM.pattern() + "~[0-9a-f]{8}");

  /** The length to which a name is shortened so that a suffix fits. */
  private static final int KEPT_BEFORE_SUFFIX = 54;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public VolumeName {
    if (!FORM.matcher(value).matches() && !RESERVED.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "volume name '"
              + Words.shortened(value, 80)
              + "' is not 1 to 63 lower-case letters, digits, inner hyphens and dots, such as"
              + " scratch-1");
    }
  }

  public boolean isReserved() {
    return value.indexOf('~') >= 0;
  }

  /**
   * Returns this name.
   *
   * @throws IllegalArgumentException if it is reserved
   */
  public VolumeName requireUnreserved() {
    if (isReserved()) {
      throw new IllegalArgumentException(
          "volume name '"
              + value
              + "' is reserved for a deleted volume; choose one without a tilde");
    }
    return this;
  }

  /** The reserved form of this name for one volume: {@code db~1a2b3c4d}. */
  VolumeName reservedFor(VolumeId id) {
    return new VolumeName(value + "~" + digits(id));
  }

  /** A substitute for this name where it is taken: {@code db.1a2b3c4d}. */
  public VolumeName substituteFor(VolumeId id) {
    return new VolumeName(
        value.substring(0, Math.min(value.length(), KEPT_BEFORE_SUFFIX)).replace('~', '.')
            + "."
            + digits(id));
  }

  private static String digits(VolumeId id) {
    return id.toString().substring(0, 8);
  }

  /** This name as a target's iSCSI name. {@link Volume#targetName} gives a volume's target. */
  public String targetName() {
    return TARGET_PREFIX + value;
  }

  /**
   * The volume that a target's iSCSI name stands for; empty if it is not the name of a Sandrift
   * target.
   */
  public static Optional<VolumeName> ofTarget(String targetName) {
    if (!targetName.startsWith(TARGET_PREFIX)) {
      return Optional.empty();
    }
    String name = targetName.substring(TARGET_PREFIX.length());
    return FORM.matcher(name).matches() ? Optional.of(new VolumeName(name)) : Optional.empty();
  }

  @Override
  public int compareTo(VolumeName other) {
    return value.compareTo(other.value);
  }

  @JsonValue
  @Override
  public String toString() {
    return value;
  }
}
