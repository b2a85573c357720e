package io.sandrift.volume.api.volumes;

import java.util.List;

/**
 * The other volumes of a lineage.
 *
 * @param names only the first few
 */
public record RelativesView(int count, List<String> names) {}
