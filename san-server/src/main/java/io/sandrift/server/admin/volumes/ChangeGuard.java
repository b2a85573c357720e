package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.volume.catalog.Volume;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks that a volume's properties may change: no mirror would undo that, and the caller's quota
 * allows its growth.
 *
 * @param requireManageable see {@link ImportMarks#requireManageable}
 * @param requireChangeable throws to refuse the change from the first volume to the second
 */
public record ChangeGuard(
    Quotas quotas,
    Consumer<Volume> requireManageable,
    BiConsumer<Volume, Volume> requireChangeable) {

  Volume within(Caller caller, Volume before, Volume after, Supplier<Volume> change) {
    requireChangeable.accept(before, after);
    if (after.sizeBytes() <= before.sizeBytes()) {
      return change.get();
    }
    requireManageable.accept(before);
    return quotas.within(caller, before.name(), after.sizeBytes(), change);
  }
}
