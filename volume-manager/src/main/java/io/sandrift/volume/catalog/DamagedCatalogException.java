package io.sandrift.volume.catalog;

/**
 * Thrown when a record in the volume catalog is missing, corrupt, or of a newer format. Retrying
 * doesn't help.
 */
public non-sealed class DamagedCatalogException extends CatalogException {

  public DamagedCatalogException(String message) {
    super(message);
  }

  public DamagedCatalogException(String message, Throwable cause) {
    super(message, cause);
  }
}
