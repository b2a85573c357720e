package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * A volume catalog that can create additional znodes in the same transaction as a new volume, and
 * change a volume conditionally.
 */
public interface TransactionalCatalog extends VolumeCatalog {

  /** Creates a volume with its records, or returns the existing volume and makes none. */
  Creation create(VolumeSpec spec, CompanionZnodes records);

  /** Changes a volume only if its record is still as the caller saw it; otherwise returns empty. */
  Optional<Volume> changeIfUnchanged(Volume seen, JsonNode changes);

  @Override
  default Creation create(VolumeSpec spec) {
    return create(spec, CompanionZnodes.NONE);
  }
}
