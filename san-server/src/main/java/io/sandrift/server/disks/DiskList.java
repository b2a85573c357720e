package io.sandrift.server.disks;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.volume.api.disks.Drive;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The record in ZooKeeper that lists the disks of one server. The data directory is among them.
 *
 * @param nextNumber numbers are never used twice
 */
public record DiskList(List<Entry> disks, int nextNumber) {
  /** The name of the data directory among the disks. */
  public static final String DATA_DIRECTORY = "data-dir";

  static final DiskList ONLY_DATA_DIRECTORY =
      new DiskList(
          List.of(new Entry(Disk.FIRST, new UUID(0, 0), DATA_DIRECTORY, "", Use.ACTIVE, null)), 1);

  /** What the administrator wants of a disk. */
  public enum Use {
    ACTIVE,
    DRAINING,
    /** The disk is drained, and then erased and forgotten. */
    REMOVING,
    /** The disk was drained. It is never opened again, and its files are deleted. */
    ERASING,
    /** The disk is never opened again, and its copies are rebuilt. Its files are kept. */
    ABANDONED;

    boolean isGivenUp() {
      return this == ERASING || this == ABANDONED;
    }
  }

  /**
   * @param path where it was added, or is being erased; it may be mounted elsewhere since
   * @param diskClass null unless an administrator has named it, or it is an NVMe disk
   * @param drives as last seen, so that a dead one can be named
   * @param wasFailing whether it was drained for its health; that happens only once, so that an
   *     administrator's undrain isn't reverted
   * @param firstErrors the uncorrected errors of its drives when they were first seen, by serial
   *     number
   * @param firstReplaced their replaced sectors then
   * @param allowsPlain whether it may hold copies without encryption in a cluster that encrypts
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Entry(
      int number,
      UUID id,
      String name,
      String path,
      Use use,
      @Nullable String diskClass,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Drive> drives,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean wasFailing,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> firstErrors,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> firstReplaced,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean allowsPlain) {
    public Entry {
      firstErrors = Map.copyOf(Objects.requireNonNullElse(firstErrors, Map.of()));
      firstReplaced = Map.copyOf(Objects.requireNonNullElse(firstReplaced, Map.of()));
      drives = List.copyOf(Objects.requireNonNullElse(drives, List.of()));
    }

    public Entry(
        int number, UUID id, String name, String path, Use use, @Nullable String diskClass) {
      this(number, id, name, path, use, diskClass, List.of(), false, Map.of(), Map.of(), false);
    }

    private Entry with(String path, Use use, @Nullable String diskClass) {
      return new Entry(
          number,
          id,
          name,
          path,
          use,
          diskClass,
          drives,
          wasFailing,
          firstErrors,
          firstReplaced,
          allowsPlain);
    }

    private Entry with(
        List<Drive> drives, Map<String, Long> firstErrors, Map<String, Long> firstReplaced) {
      return new Entry(
          number,
          id,
          name,
          path,
          use,
          diskClass,
          drives,
          wasFailing,
          firstErrors,
          firstReplaced,
          allowsPlain);
    }

    private Entry with(Use use, boolean wasFailing, boolean allowsPlain) {
      return new Entry(
          number,
          id,
          name,
          path,
          use,
          diskClass,
          drives,
          wasFailing,
          firstErrors,
          firstReplaced,
          allowsPlain);
    }
  }

  public DiskList {
    disks = List.copyOf(disks);
  }

  public boolean hasAdded() {
    return nextNumber > 1;
  }

  Optional<Entry> find(Predicate<Entry> test) {
    return disks.stream().filter(test).findFirst();
  }

  DiskList with(UUID id, String name, Path path) {
    Entry added = new Entry(nextNumber, id, name, path.toString(), Use.ACTIVE, null);
    return new DiskList(Stream.concat(disks.stream(), Stream.of(added)).toList(), nextNumber + 1);
  }

  /** This list, and the disks that were added to the other one after it. */
  DiskList withLaterOf(DiskList other) {
    Stream<Entry> later = other.disks.stream().filter(each -> each.number >= nextNumber);
    return new DiskList(Stream.concat(disks.stream(), later).toList(), other.nextNumber);
  }

  DiskList with(int number, Use use) {
    return changed(number, old -> old.with(old.path, use, old.diskClass));
  }

  DiskList withClass(int number, @Nullable String diskClass) {
    return changed(number, old -> old.with(old.path, old.use, diskClass));
  }

  DiskList erasing(int number, Path mount) {
    return changed(number, old -> old.with(mount.toString(), Use.ERASING, old.diskClass));
  }

  DiskList withDrives(
      int number,
      List<Drive> drives,
      Map<String, Long> firstErrors,
      Map<String, Long> firstReplaced) {
    return changed(number, old -> old.with(drives, firstErrors, firstReplaced));
  }

  DiskList allowingPlain(int number, boolean isAllowed) {
    return changed(number, old -> old.with(old.use, old.wasFailing, isAllowed));
  }

  DiskList withFailing(Set<Integer> numbers) {
    DiskList list = this;
    for (int number : numbers) {
      list =
          list.changed(
              number,
              old ->
                  old.use != Use.ACTIVE || old.wasFailing
                      ? old
                      : old.with(Use.DRAINING, true, old.allowsPlain));
    }
    return list;
  }

  private DiskList changed(int number, UnaryOperator<Entry> change) {
    return new DiskList(
        disks.stream().map(each -> each.number == number ? change.apply(each) : each).toList(),
        nextNumber);
  }

  DiskList without(int number) {
    return new DiskList(disks.stream().filter(each -> each.number != number).toList(), nextNumber);
  }
}
