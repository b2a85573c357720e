package io.sandrift.server.replication.repair;

import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What is wrong with the blocks that one server stores.
 *
 * @param foundBlocks how many were found damaged since the server's start
 * @param damagedBlocks how many still were after the last attempt to mend them
 * @param isMending whether some have been found or written anew since that attempt
 * @param losses where the first of those that remain are
 */
public record DamageReport(
    long foundBlocks, long damagedBlocks, boolean isMending, List<Loss> losses) {

  private static final int LOSSES_TOLD = 5;

  /**
   * A range that this server can't read.
   *
   * @param names the volumes and snapshots that show it
   */
  public record Loss(List<String> names, long offset, long length) {}

  /** What an administrator is to know and do; empty if nothing. */
  public Optional<String> problem() {
    if (damagedBlocks == 0) {
      return Optional.empty();
    }
    String where =
        losses.stream()
            .limit(LOSSES_TOLD)
            .map(
                loss ->
                    "%s at byte %d (%s)"
                        .formatted(
                            Words.listed(loss.names()), loss.offset(), new ByteSize(loss.length())))
            .collect(Collectors.joining("; "));
    return Optional.of(
        "has "
            + Words.counted(damagedBlocks, "damaged block")
            + " that no other copy has mended: "
            + where
            + (losses.size() > LOSSES_TOLD ? "; 'sandrift store scrub --status' lists more" : "")
            + "; check its disk, and write them anew or restore them from a backup");
  }
}
