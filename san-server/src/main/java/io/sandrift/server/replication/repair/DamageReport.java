package io.sandrift.server.replication.repair;

import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The damaged blocks of one server.
 *
 * @param foundBlocks how many were found damaged since the server's start
 * @param damagedBlocks how many were still damaged after the last repair attempt
 * @param isRepairing whether some have been found or rewritten since that attempt
 * @param losses the first of the remaining damaged ranges
 */
public record DamageReport(
    long foundBlocks, long damagedBlocks, boolean isRepairing, List<Loss> losses) {

  private static final int LOSSES_SHOWN = 5;

  /**
   * A range that this server can't read.
   *
   * @param names the volumes and snapshots that show it
   */
  public record Loss(List<String> names, long offset, long length) {}

  /** The problem and its remedy, for an administrator; empty if there is none. */
  public Optional<String> problem() {
    if (damagedBlocks == 0) {
      return Optional.empty();
    }
    String where =
        losses.stream()
            .limit(LOSSES_SHOWN)
            .map(
                loss ->
                    "%s at byte %d (%s)"
                        .formatted(
                            Words.listed(loss.names()), loss.offset(), new ByteSize(loss.length())))
            .collect(Collectors.joining("; "));
    return Optional.of(
        "has "
            + Words.counted(damagedBlocks, "damaged block")
            + " that no other copy has repaired: "
            + where
            + (losses.size() > LOSSES_SHOWN ? "; 'sandrift store scrub --status' lists more" : "")
            + "; check its disk, and start any server that is away, or else write them anew or restore"
            + " them from a backup");
  }
}
