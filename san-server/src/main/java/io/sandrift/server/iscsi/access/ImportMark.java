package io.sandrift.server.iscsi.access;

import io.sandrift.volume.catalog.VolumeName;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * A record that marks a volume as incomplete, because an import or a restore has begun to write it
 * and hasn't finished, or because it is a standby. {@link MarkRules} says what a mark refuses.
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

  /** Who has closed the volume. The mark's id begins with the kind's prefix. */
  public enum Kind {
    /** A restore into an existing volume, which has written nothing yet. */
    CLOSING("closing-"),
    RESTORE("restore-"),
    BACKUP_STANDBY("standby"),

    /** A volume of a mirror that isn't active at this site. */
    MIRROR("mirror"),

    /** A user's import. It comes last, since its prefix matches any id. */
    IMPORT("");

    private final String prefix;

    Kind(String prefix) {
      this.prefix = prefix;
    }

    public String prefix() {
      return prefix;
    }
  }

  public Kind kind() {
    return Stream.of(Kind.values())
        .filter(kind -> id.startsWith(kind.prefix))
        .findFirst()
        .orElseThrow();
  }

  /** Whether the volume follows another one, so that being closed is its normal state. */
  public boolean isOfStandby() {
    return kind() == Kind.BACKUP_STANDBY || kind() == Kind.MIRROR;
  }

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
