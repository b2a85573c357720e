package io.sandrift.volume.api.volumes;

/**
 * How many volumes were deleted from the trash for good.
 *
 * @param purged how many volumes
 */
public record PurgeView(int purged) {}
