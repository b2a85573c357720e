package io.sandrift.server.iscsi.access;

import io.sandrift.volume.catalog.VolumeName;
import java.time.Instant;

/**
 * A record that marks a volume as incomplete, because an import has begun to write it and hasn't
 * finished.
 *
 * @param id tells this import from a later one
 * @param source what is imported, for people to read
 * @param initiator the normalised name under which the importing command may log in
 * @param lineageNumber the number of the volume's lineage when the import began; snapshots up to
 *     this number contain none of the imported data
 */
public record ImportMark(
    String id,
    VolumeName volume,
    String source,
    Instant began,
    String initiator,
    long lineageNumber) {

  /**
   * Returns this mark as the replacement for that of an unfinished import. The volume has been
   * incomplete since the earlier import began.
   */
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
