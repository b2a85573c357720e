package io.sandrift.volume.catalog;

/** This version can't read one volume's record. Other volumes are not affected. */
public final class UnreadableVolumeException extends DamagedCatalogException {

  private static final long serialVersionUID = 1;

  UnreadableVolumeException(String message) {
    super(message);
  }

  UnreadableVolumeException(String message, Throwable cause) {
    super(message, cause);
  }
}
