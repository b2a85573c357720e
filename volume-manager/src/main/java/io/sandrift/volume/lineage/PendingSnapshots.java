package io.sandrift.volume.lineage;

import java.util.List;

/**
 * One or more snapshots that are being taken at the same instant (a cut), and must still be
 * finished or abandoned.
 *
 * @param lineages as they were written when the cut began; their points that are being taken belong
 *     to this cut
 */
public record PendingSnapshots(List<Lineage> lineages) {

  public PendingSnapshots {
    lineages = List.copyOf(lineages);
  }
}
