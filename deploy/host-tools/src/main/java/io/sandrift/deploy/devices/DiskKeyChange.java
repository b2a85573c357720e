package io.sandrift.deploy.devices;

import io.sandrift.deploy.devices.LuksHeader.Slot;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replaces the key of one encrypted disk while it is in use. The caller holds {@link
 * BootFiles#lock}.
 *
 * <p>At every moment, the disk's key file opens the disk, so that the machine can boot. For that,
 * each of these steps is durable before the next begins:
 *
 * <ol>
 *   <li>Note the slots that old keys open. A later run may no longer know such a key, and no key
 *       opens a slot whose removal was interrupted.
 *   <li>Add the new key to a free slot, and verify it.
 *   <li>Replace the key file.
 *   <li>Remove the noted slots.
 * </ol>
 *
 * <p>A repeated run makes each step durable again, since a killed run may have left its result only
 * in a cache.
 */
public record DiskKeyChange(DiskPrograms tools, BootFiles files) {

  /**
   * @param knownKeys the keys to remove, besides that of the disk's key file
   * @return the number of slots that no known key opens, such as an administrator's passphrase;
   *     they are kept
   * @throws IOException if the disk may still accept an old key; says why
   */
  public int run(FormattedDisk disk, String newKey, List<String> knownKeys) throws IOException {
    LuksHeader header =
        LuksHeader.of(tools, disk)
            .orElseThrow(
                () ->
                    new IOException(
                        "it isn't unlocked; run 'sandrift disk mount', or remove the disk"));
    files.requireUnlockedByKeyFile(disk);
    Set<String> oldKeys = new LinkedHashSet<>(knownKeys);
    files.key(disk).ifPresent(oldKeys::add);
    oldKeys.remove(newKey);
    try {
      write(newKeyFile(), newKey);
      List<Slot> old = noteOldSlots(disk, header, oldKeys);
      addNewKey(header, oldKeys);
      files.saveKey(disk, newKey);
      for (Slot slot : old) {
        header.remove(slot, files.keyFile(disk));
      }
      header.flush();
      int others = verify(disk, header, old);
      Files.delete(files.oldSlotsFile(disk));
      return others;
    } finally {
      Files.deleteIfExists(newKeyFile());
      Files.deleteIfExists(oldKeyFile());
    }
  }

  /** Whether the disk's mapping exists, as it does while the disk is mounted. */
  public boolean isUnlocked(FormattedDisk disk) {
    return tools.succeeds("cryptsetup", "status", disk.mapping());
  }

  /** Whether the file system at a mount point is on a disk that Sandrift has encrypted. */
  public boolean isEncryptedAt(Path mount) {
    return tools
        .attempt(
            Duration.ofMinutes(1),
            List.of("findmnt", "--noheadings", "--output=SOURCE", "--mountpoint", mount.toString()))
        .output()
        .contains("/dev/mapper/" + FormattedDisk.PREFIX);
  }

  private List<Slot> noteOldSlots(FormattedDisk disk, LuksHeader header, Set<String> oldKeys)
      throws IOException {
    Path note = files.oldSlotsFile(disk);
    List<String> noted = Files.exists(note) ? Files.readAllLines(note) : List.of();
    List<Slot> old = new ArrayList<>();
    for (Slot slot : header.slots()) {
      if (!header.accepts(newKeyFile(), slot)
          && (noted.contains(slot.salt()) || acceptsAny(header, slot, oldKeys))) {
        old.add(slot);
      }
    }
    // The next steps rely on the slots that were just read, which a killed run may have changed.
    header.flush();
    write(note, old.stream().map(slot -> slot.salt() + "\n").collect(Collectors.joining()));
    return old;
  }

  private boolean acceptsAny(LuksHeader header, Slot slot, Set<String> keys) throws IOException {
    for (String key : keys) {
      if (header.accepts(write(oldKeyFile(), key), slot)) {
        return true;
      }
    }
    return false;
  }

  /** cryptsetup flushes the slot that it adds. */
  private void addNewKey(LuksHeader header, Set<String> oldKeys) throws IOException {
    if (!header.accepts(newKeyFile())) {
      header.add(newKeyFile(), acceptedAmong(header, oldKeys));
      if (!header.accepts(newKeyFile())) {
        throw new IOException(
            header.device() + " doesn't accept the key that was just added; replace the drive");
      }
    }
  }

  private Path acceptedAmong(LuksHeader header, Set<String> keys) throws IOException {
    for (String key : keys) {
      if (header.accepts(write(oldKeyFile(), key))) {
        return oldKeyFile();
      }
    }
    throw new IOException(
        "no known key unlocks it, so it won't open at the next boot; give its key to 'sandrift disk mount --key-file', or replace the disk");
  }

  private int verify(FormattedDisk disk, LuksHeader header, List<Slot> removed) throws IOException {
    List<Slot> slots = header.slots();
    if (!Collections.disjoint(slots, removed) || !header.accepts(files.keyFile(disk))) {
      throw new IOException(
          header.device() + " hasn't stored the change of its keys; replace the drive");
    }
    int others = 0;
    for (Slot slot : slots) {
      others += header.accepts(files.keyFile(disk), slot) ? 0 : 1;
    }
    return others;
  }

  private static Path write(Path file, String text) throws IOException {
    DurableFiles.replacePrivate(file, text.getBytes(StandardCharsets.UTF_8), null);
    return file;
  }

  private Path newKeyFile() {
    return files.directory().resolve("rotation-new.key");
  }

  private Path oldKeyFile() {
    return files.directory().resolve("rotation-old.key");
  }
}
