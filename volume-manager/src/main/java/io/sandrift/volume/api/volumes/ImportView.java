package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A volume's import mark. Without a mark, {@code incomplete} is false, and the other fields are
 * absent.
 *
 * @param initiator the one that may log in meanwhile
 */
@AnswerOf({
  "GET /v1/volumes/{name}/import",
  "PUT /v1/volumes/{name}/import",
  "PUT /v1/volumes/{name}/import/initiator"
})
public record ImportView(
    boolean incomplete,
    @Nullable String id,
    @Nullable String source,
    @Nullable Instant began,
    @Nullable String initiator) {
  public static final ImportView NONE = new ImportView(false, null, null, null, null);
}
