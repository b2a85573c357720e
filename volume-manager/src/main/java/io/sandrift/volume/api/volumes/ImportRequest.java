package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;

/** Marks a volume as incomplete, before an import writes to it. */
public record ImportRequest(String source, String initiator, boolean damaged)
    implements ApiRequest {}
