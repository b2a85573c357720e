package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.space.Fullness;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The status of one disk, as the admin API reports it.
 *
 * @param advice what is wrong and what to do; empty if all is well
 * @param trashBytes what the trash takes of that; it counts as free
 * @param volumes how many lineages have a location on it
 * @param diskClass null if it isn't known
 * @param waitMillis how long a request that needed it has lately taken
 * @param slow why it counts as slow, and what to do; null if it doesn't
 * @param drives the hardware beneath it, as last seen. What Linux doesn't tell is empty
 * @param failing why its drive is about to fail; null if nothing says so
 * @param worn why its drive should be replaced in time; absent if nothing says so
 * @param hot its drive's temperature or enclosure warning; null if nothing says so
 * @param smartAgeSeconds the age of its drives' oldest report; null if one has none
 * @param plain null unless it lacks the encryption that the cluster has
 * @param canGrowToBytes the space of its device; null unless its file system is clearly smaller
 * @param full whether it is in use, but too full for new data
 */
public record DiskView(
    String server,
    String name,
    String path,
    OpenEnum<State> state,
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
    @Nullable OpenEnum<Plain> plain,
    @Nullable Long canGrowToBytes,
    boolean full) {
  public DiskView {
    drives = List.copyOf(drives);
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

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether an administrator has agreed that a disk isn't encrypted. */
  public enum Plain {
    ALLOWED,
    UNWANTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A disk whose server doesn't answer, with what the catalog knows of it. */
  public static DiskView unknown(
      String server, String name, String path, @Nullable String diskClass, List<Drive> drives) {
    return new DiskView(
        server,
        name,
        path,
        OpenEnum.of(State.UNKNOWN),
        "its server doesn't answer",
        0,
        0,
        0,
        0,
        diskClass,
        0,
        null,
        drives,
        null,
        null,
        null,
        null,
        null,
        null,
        false);
  }

  /** The disk as commands name it: {@code SERVER:DISK}. */
  public String fullName() {
    return server + ":" + name;
  }

  /** Whether its copies can't be used. */
  public boolean lacksCopies() {
    return state.is(State.MISSING) || state.is(State.HUNG) || state.is(State.FAILED);
  }

  public Fullness fullness() {
    return new Fullness(capacityBytes, usedBytes, trashBytes);
  }

  /** Whether its first drive is known to be encrypted. */
  public boolean encrypts() {
    return !drives.isEmpty() && drives.get(0).encrypted();
  }

  /** The end of a message about it, which says what to pull; empty if that isn't known. */
  public String whereabouts() {
    return drives.isEmpty()
        ? ""
        : drives.stream()
            .map(Drive::toString)
            .collect(
                Collectors.joining(
                    "; ", " [" + name + (state.is(State.MISSING) ? " was " : " is "), "]"));
  }

  public static String growthAdvice(String server, String disk, long deviceBytes) {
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
