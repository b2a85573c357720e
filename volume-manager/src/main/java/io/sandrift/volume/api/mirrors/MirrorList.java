package io.sandrift.volume.api.mirrors;

import java.util.List;

/**
 * All mirrors and pairs of a cluster, each sorted by name.
 *
 * @param unmirroredVolumes how many volumes belong to no mirror
 */
public record MirrorList(List<MirrorView> mirrors, List<PairView> pairs, int unmirroredVolumes) {}
