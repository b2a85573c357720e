package io.sandrift.volume.catalog;

/** A volume catalog that can create additional znodes in the same transaction as a new volume. */
public interface TransactionalCatalog extends VolumeCatalog {

  /** Creates a volume with its records, or returns the existing volume and makes none. */
  Creation create(VolumeSpec spec, CompanionZnodes records);

  @Override
  default Creation create(VolumeSpec spec) {
    return create(spec, CompanionZnodes.NONE);
  }
}
