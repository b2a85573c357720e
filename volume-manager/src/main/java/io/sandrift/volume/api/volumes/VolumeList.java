package io.sandrift.volume.api.volumes;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the volumes.
 *
 * @param total how many match, on all pages
 * @param next the cursor of the following page; null on the last
 */
public record VolumeList(List<VolumeView> volumes, int total, @Nullable String next) {}
