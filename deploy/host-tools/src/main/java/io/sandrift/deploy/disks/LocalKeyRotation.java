package io.sandrift.deploy.disks;

import io.sandrift.deploy.devices.DiskKeyChange;
import io.sandrift.deploy.devices.FormattedDisk;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.cli.disk.ServerDisks;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives all encrypted disks of this machine the new key, and finds those that may still accept an
 * old one. The server's list of disks counts too, because a reinstalled machine's fstab lacks a
 * disk that is missing, and that disk needs the old key when it returns.
 *
 * @param progress receives a line for each disk
 */
record LocalKeyRotation(DiskKeyChange change, Consumer<String> progress) {

  /**
   * @param rotated the names of the disks that accept no old key
   * @param failures why each of the other disks may still accept one, by name
   */
  record Result(List<String> rotated, SortedMap<String, String> failures) {}

  /**
   * @param keys all known keys, of which the first is the new one
   * @param listed the disks of this machine's server
   */
  Result run(List<String> keys, Collection<DiskView> listed) throws IOException {
    Map<Path, DiskView> unseen = new HashMap<>();
    listed.stream()
        .filter(view -> !view.name().equals(ServerDisks.DATA_DIRECTORY))
        .forEach(view -> unseen.put(Path.of(view.path()), view));
    Result result = new Result(new ArrayList<>(), new TreeMap<>());
    for (FormattedDisk disk : change.files().disks()) {
      DiskView view = unseen.get(disk.mount());
      if (disk.isEncrypted() && (view != null || change.files().isOwn(disk))) {
        unseen.remove(disk.mount());
        rotate(disk, view, keys, result);
      }
    }
    for (DiskView view : unseen.values()) {
      if (view.lacksCopies() && (view.drives().isEmpty() || view.encrypts())) {
        result.failures().put(view.name(), absence(view));
      } else if (change.isEncryptedAt(Path.of(view.path()))) {
        result
            .failures()
            .put(
                view.name(),
                "/etc/fstab has no line of Sandrift's for it; unmount it, and run 'sandrift disk mount'");
      }
    }
    return result;
  }

  private void rotate(
      FormattedDisk disk, @Nullable DiskView view, List<String> keys, Result result) {
    String name = view == null ? disk.name() : view.name();
    if (view == null && !change.isUnlocked(disk)) {
      progress.accept(
          "Note: %s keeps its key, because it is locked and the server doesn't list it."
              .formatted(disk.mount()));
    } else if (view != null && view.lacksCopies()) {
      result.failures().put(name, absence(view));
    } else {
      try {
        int others = change.run(disk, keys.get(0), keys);
        result.rotated().add(name);
        progress.accept(
            "Disk %s has the new key, and refuses the old one.%s"
                .formatted(
                    name,
                    others == 0
                        ? ""
                        : " It keeps %s that no key of Sandrift's opens."
                            .formatted(Words.counted(others, "key slot"))));
      } catch (IOException e) {
        result.failures().put(name, FileFailure.describe(e));
      }
    }
  }

  private static String absence(DiskView view) {
    return "it is %s; bring it back, or run 'sandrift disk remove %s'"
        .formatted(view.state(), view.fullName());
  }
}
