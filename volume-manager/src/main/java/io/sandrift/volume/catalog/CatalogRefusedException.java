package io.sandrift.volume.catalog;

/** The catalog answers, but its state forbids the request. */
public final class CatalogRefusedException extends CatalogException {

  public CatalogRefusedException(String message) {
    super(message);
  }

  public CatalogRefusedException(String message, Throwable cause) {
    super(message, cause);
  }
}
