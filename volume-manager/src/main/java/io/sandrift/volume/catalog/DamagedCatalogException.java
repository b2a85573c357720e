package io.sandrift.volume.catalog;

/** A stored record is missing, damaged, or of a newer format. Repeating doesn't help. */
public non-sealed class DamagedCatalogException extends CatalogException {

  public DamagedCatalogException(String message) {
    super(message);
  }

  public DamagedCatalogException(String message, Throwable cause) {
    super(message, cause);
  }
}
