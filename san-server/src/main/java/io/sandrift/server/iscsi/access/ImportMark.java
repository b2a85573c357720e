package io.sandrift.server.iscsi.access;

import io.sandrift.volume.catalog.VolumeName;
import java.time.Instant;

/**
 * Says that an import has begun to write a volume, and hasn't ended.
 *
 * @param id tells this import from a later one
 * @param source what is imported, for people to read
 * @param initiator the normalised name under which the importing command may log in
 * @param lineageNumber of the volume's lineage when the import began; snapshots up to this number
 *     have nothing of it
 */
public record ImportMark(
    String id,
    VolumeName volume,
    String source,
    Instant began,
    String initiator,
    long lineageNumber) {

  /** This mark in the place of one whose import didn't end: the volume is incomplete since then. */
  public ImportMark after(ImportMark earlier) {
    return new ImportMark(id, volume, source, began, initiator, earlier.lineageNumber);
  }

  public ImportMark withId(String other) {
    return new ImportMark(other, volume, source, began, initiator, lineageNumber);
  }

  public ImportMark withInitiator(String other) {
    return new ImportMark(id, volume, source, began, other, lineageNumber);
  }
}
