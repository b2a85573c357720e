package io.sandrift.volume.api.volumes;

/** What a new volume gets, unless its request says otherwise. */
public record VolumeDefaultsView(int replicas, String cacheMode) {}
