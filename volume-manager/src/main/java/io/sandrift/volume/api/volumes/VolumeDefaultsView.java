package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;

/** What a new volume gets, unless its request says otherwise. */
@AnswerOf("GET /v1/volume-defaults")
public record VolumeDefaultsView(int replicas, String cacheMode) {}
