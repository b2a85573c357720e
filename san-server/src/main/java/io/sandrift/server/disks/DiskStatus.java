package io.sandrift.server.disks;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sandrift.server.disks.drive.Drive;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.space.Fullness;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The status of one disk, as the admin API reports it.
 *
 * @param advice what is wrong and what to do; empty if all is well
 * @param trashBytes what the trash takes of the used bytes
 * @param volumes how many lineages have a location on it
 * @param diskClass null if it isn't known
 * @param waitMillis how long a request that needed it has lately taken
 * @param slow why it counts as slow, and what to do; null if it doesn't
 * @param failing why its drive is about to fail; null if nothing says so
 * @param worn the same for a drive that should be replaced in time
 * @param hot its drive's temperature or enclosure warning; null if nothing says so
 * @param smartAgeSeconds the age of its drives' oldest report; null if one has none
 * @param plain null unless it lacks the encryption that the cluster has
 * @param canGrowToBytes the space of its device; null unless its file system is clearly smaller
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DiskStatus(
    String server,
    String name,
    String path,
    State state,
    String advice,
    long capacityBytes,
    long usedBytes,
    long trashBytes,
    int volumes,
    @Nullable String diskClass,
    double waitMillis,
    @Nullable String slow,
    List<Drive> drives,
    @Nullable String failing,
    @Nullable String worn,
    @Nullable String hot,
    @Nullable Long smartAgeSeconds,
    @Nullable Plain plain,
    @Nullable Long canGrowToBytes) {
  public DiskStatus {
    drives = List.copyOf(Objects.requireNonNullElse(drives, List.of()));
  }

  public enum State {
    OK,
    DRAINING,
    DRAINED,
    REMOVING,
    MISSING,
    HUNG,
    FAILED,
    /** Its server doesn't answer. */
    UNKNOWN;

    @JsonValue
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether an administrator has agreed that a disk isn't encrypted. */
  public enum Plain {
    @JsonProperty("allowed")
    ALLOWED,
    @JsonProperty("unwanted")
    UNWANTED
  }

  /** Whether its copies can't be used. */
  public boolean lacksCopies() {
    return state == State.MISSING || state == State.HUNG || state == State.FAILED;
  }

  public Fullness fullness() {
    return new Fullness(capacityBytes, usedBytes, trashBytes);
  }

  @JsonProperty
  public boolean full() {
    return state == State.OK && fullness().isAbove(Fullness.Level.FULL);
  }

  /** The end of a message about it, which says what to pull; empty if that isn't known. */
  public String whereabouts() {
    return drives.isEmpty()
        ? ""
        : drives.stream()
            .map(Drive::toString)
            .collect(
                Collectors.joining(
                    "; ", " [" + name + (state == State.MISSING ? " was " : " is "), "]"));
  }

  static String growthAdvice(String server, String disk, long deviceBytes) {
    return "it can grow to about %s; run 'sandrift disk grow %s:%s' on its machine"
        .formatted(new ByteSize(deviceBytes), server, disk);
  }

  /** A note for the cluster's status, if the disk doesn't use all of its device. */
  public Optional<String> growthNote() {
    return Optional.ofNullable(canGrowToBytes)
        .map(
            bytes ->
                "disk %s:%s doesn't use all of its device: %s"
                    .formatted(server, name, growthAdvice(server, name, bytes)));
  }

  public String trouble() {
    return "disk %s:%s is %s: %s".formatted(server, name, state, advice) + whereabouts();
  }
}
