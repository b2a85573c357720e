package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;

/**
 * Marks a volume as incomplete, before an import writes to it.
 *
 * @param source what is imported, for people to read
 * @param initiator the one initiator that may still log in, if the access list allows it.
 *     Administrators' passes always may
 * @param damaged whether the source may have lost data; marks the volume as damaged
 */
public record ImportRequest(
    @Schema(maxLength = 1024) String source, String initiator, boolean damaged)
    implements ApiRequest {}
