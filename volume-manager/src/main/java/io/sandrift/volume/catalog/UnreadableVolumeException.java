package io.sandrift.volume.catalog;

/**
 * Thrown when one volume's record is corrupt, or has a format that is too new for this version.
 * Other volumes are not affected.
 */
public final class UnreadableVolumeException extends DamagedCatalogException {

  private static final long serialVersionUID = 1;

  UnreadableVolumeException(String message) {
    super(message);
  }

  UnreadableVolumeException(String message, Throwable cause) {
    super(message, cause);
  }
}
