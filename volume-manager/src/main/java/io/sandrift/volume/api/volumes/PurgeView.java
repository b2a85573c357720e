package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;

/** How many volumes were deleted from the trash for good. */
@AnswerOf({"DELETE /v1/trash", "DELETE /v1/trash/{volume}"})
public record PurgeView(int purged) {}
