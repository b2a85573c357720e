package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.volume.catalog.Volume;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks that a volume may grow: it is no mirror's standby, and the caller's quota allows it.
 *
 * @param requireManageable see {@link ImportMarks#requireManageable}
 */
public record Growth(Quotas quotas, Consumer<Volume> requireManageable) {

  Volume within(Caller caller, Volume volume, long newSizeBytes, Supplier<Volume> change) {
    requireManageable.accept(volume);
    return quotas.within(caller, volume.name(), newSizeBytes, change);
  }
}
