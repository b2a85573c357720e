package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.Schema;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A volume's import mark. Without a mark, {@code incomplete} is false, and the other fields are
 * absent.
 *
 * @param incomplete if false, there are no other fields
 * @param source what is imported, for people to read
 * @param initiator the one initiator that may still log in, if the access list allows it.
 *     Administrators' passes always may
 */
public record ImportView(
    boolean incomplete,
    @Nullable String id,
    @Schema(maxLength = 1024) @Nullable String source,
    @Nullable Instant began,
    @Nullable String initiator) {
  public static final ImportView NONE = new ImportView(false, null, null, null, null);
}
