package io.sandrift.volume.catalog;

/** Thrown when the volume catalog is reachable, but its current state forbids the request. */
public final class CatalogRefusedException extends CatalogException {

  public CatalogRefusedException(String message) {
    super(message);
  }

  public CatalogRefusedException(String message, Throwable cause) {
    super(message, cause);
  }
}
