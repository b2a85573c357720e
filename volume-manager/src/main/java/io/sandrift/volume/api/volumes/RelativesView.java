package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.Schema;
import java.util.List;

/**
 * The other volumes of a lineage.
 *
 * @param names only the first few
 */
public record RelativesView(int count, @Schema(ref = "VolumeName") List<String> names) {}
