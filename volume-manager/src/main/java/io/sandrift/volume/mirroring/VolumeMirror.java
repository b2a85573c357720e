package io.sandrift.volume.mirroring;

/**
 * The mirror that a volume belongs to, or has left.
 *
 * @param pair the other site's name
 * @param departed whether the volume has left the mirror, and is still closed
 */
public record VolumeMirror(String name, String pair, MirrorRole role, boolean departed) {

  /** The field of a volume's JSON that has it. */
  public static final String FIELD = "mirror";
}
