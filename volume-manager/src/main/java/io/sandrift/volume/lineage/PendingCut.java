package io.sandrift.volume.lineage;

import java.util.List;

/**
 * A cut that has begun.
 *
 * @param lineages as they were written; their points that are being taken belong to this cut
 */
public record PendingCut(List<Lineage> lineages) {

  public PendingCut {
    lineages = List.copyOf(lineages);
  }
}
