package io.sandrift.volume.backup.format;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.Labels;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The manifest, or root, of one backup: the volume's properties and access list, and the top of the
 * index tree of its data. A backup exists once its root is written.
 *
 * @param volumeName at the time of the backup
 * @param lineage the id that the volume shares with its clones
 * @param snapshot the number of the snapshot within the lineage
 * @param losses a number that changes whenever the lineage may have lost data
 * @param scheduled whether a schedule made it, and may therefore delete it
 * @param properties the volume's, by the field names of the admin API
 * @param top the index page of level 2; null if the volume was all zeros
 * @param descent null in the backups of version 0.2
 */
public record BackupRoot(
    BackupName name,
    String volumeName,
    String lineage,
    long snapshot,
    long losses,
    long takenMillis,
    boolean scheduled,
    long sizeBytes,
    JsonNode properties,
    Access access,
    @Nullable ObjectId top,
    @Nullable Descent descent) {

  /** One volume's backups in the order in which they were made, whatever the clocks said. */
  public static final Comparator<BackupRoot> BY_DESCENT =
      Comparator.comparingLong(BackupRoot::sequence).thenComparing(root -> root.name().id());

  /**
   * A volume's access list without its secrets.
   *
   * @param chap whether hosts had to authenticate
   */
  public record Access(boolean open, boolean chap, List<Rule> rules) {

    public static final Access CLOSED = new Access(false, false, List.of());
  }

  /**
   * A backup's place among those of its volume.
   *
   * @param sequence above that of all earlier ones
   * @param beforeLoss the id of the last backup before a loss of data that nobody had accepted;
   *     empty if there was no such loss
   * @param rules of retention, under which it was made
   * @param origin the id of the volume that this one was restored from; null or empty for none
   * @param amounts null if unknown
   * @param relatives null if an earlier version made the backup
   */
  public record Descent(
      long sequence,
      String beforeLoss,
      JsonNode rules,
      @Nullable String origin,
      @Nullable PieceCounts amounts,
      @Nullable RelatedBackups relatives) {}

  /** One rule of an access list. */
  public record Rule(boolean allow, String initiator, String network) {}

  public BackupRoot {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(volumeName, "volumeName");
    Objects.requireNonNull(lineage, "lineage");
    Objects.requireNonNull(properties, "properties");
    Objects.requireNonNull(access, "access");
  }

  public Instant taken() {
    return Instant.ofEpochMilli(takenMillis);
  }

  /** Snapshots' numbers rise too, unless an old catalog comes back. */
  public long sequence() {
    return descent == null ? snapshot : descent.sequence();
  }

  public String origin() {
    return descent == null ? "" : Objects.requireNonNullElse(descent.origin(), "");
  }

  public @Nullable PieceCounts amounts() {
    return descent == null ? null : descent.amounts();
  }

  public @Nullable RelatedBackups relatives() {
    return descent == null ? null : descent.relatives();
  }

  /**
   * The backups that were made together with this one, including itself; empty if it was made
   * alone, or doesn't say.
   */
  public List<BackupName> group() {
    RelatedBackups its = relatives();
    return its == null
        ? List.of()
        : its.group().stream().map(volume -> new BackupName(volume, name.id())).toList();
  }

  /**
   * Whether it is known to be later than a backup of another volume of its name. Only between two
   * backups of an earlier version does that rest on their dates.
   */
  public boolean follows(BackupRoot namesake) {
    RelatedBackups own = relatives();
    RelatedBackups other = namesake.relatives();
    if (own == null && other == null) {
      return takenMillis >= namesake.takenMillis;
    }
    return (own != null
            && own.namesakes().getOrDefault(namesake.name.volume(), -1L) >= namesake.sequence())
        || (other != null
            && other.namesakes().getOrDefault(name.volume(), Long.MAX_VALUE) < sequence());
  }

  public Labels labels() {
    return Labels.of(properties.path(Labels.FIELD));
  }

  public String beforeLoss() {
    return descent == null ? "" : descent.beforeLoss();
  }

  /** Whether the volume may have lost data before this backup read it. */
  public boolean followsLoss() {
    return !beforeLoss().isEmpty();
  }
}
