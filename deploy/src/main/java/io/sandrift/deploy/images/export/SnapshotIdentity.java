package io.sandrift.deploy.images.export;

import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.lineage.SnapshotName;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a snapshot in export files. Snapshot names such as "monday" are reused, but the id is
 * unique. The snapshot that an import creates has the id in its name, so it is recognised as the
 * same snapshot in another volume or cluster.
 *
 * @param id 16 hexadecimal digits
 */
public record SnapshotIdentity(SnapshotName name, String id) {

  private static final String MARK = ".backup-";
  private static final String ID = "[0-9a-f]{16}";
  private static final Pattern RESTORED =
      Pattern.compile("(.+)" + Pattern.quote(MARK) + "(" + ID + ")");
  private static final int MAX_NAME_LENGTH = 63;

  public SnapshotIdentity {
    if (!id.matches(ID)) {
      throw new IllegalArgumentException("a snapshot's id is 16 hexadecimal digits");
    }
  }

  public static SnapshotIdentity of(Snapshot snapshot) {
    Matcher restored = RESTORED.matcher(snapshot.name().name());
    if (restored.matches()) {
      return new SnapshotIdentity(snapshot.name(), restored.group(2));
    }
    String unique =
        snapshot.lineage() + " " + snapshot.number() + " " + snapshot.taken().getEpochSecond();
    UUID digest = UUID.nameUUIDFromBytes(unique.getBytes(StandardCharsets.UTF_8));
    return new SnapshotIdentity(
        snapshot.name(),
        HexFormat.of()
            .toHexDigits(digest.getMostSignificantBits() ^ digest.getLeastSignificantBits()));
  }

  /** Whether that is this snapshot, or was restored from it. */
  public boolean matches(Snapshot snapshot) {
    return of(snapshot).id.equals(id);
  }

  /** What it is called in a volume that it was restored to. */
  public SnapshotName restoredTo(VolumeName volume) {
    String plain = RESTORED.matcher(name.name()).replaceFirst("$1");
    int kept = Math.min(plain.length(), MAX_NAME_LENGTH - MARK.length() - id.length());
    return new SnapshotName(volume, plain.substring(0, kept) + MARK + id);
  }

  @Override
  public String toString() {
    return name + " (" + id + ")";
  }
}
