package io.sandrift.volume.backup.format;

import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;

/**
 * The result of listing the backups at a target.
 *
 * @param backups sorted by volume and id
 * @param hidden the backup folders that look empty while an object has the same name; on MinIO,
 *     such an object hides the folder's contents
 */
public record RepositoryListing(List<BackupName> backups, List<String> hidden) {

  /** The ids of the volumes whose own folders are hidden. */
  public List<String> hiddenVolumes() {
    return hidden.stream()
        .filter(folder -> folder.startsWith(BackupName.DIRECTORY))
        .map(folder -> folder.substring(BackupName.DIRECTORY.length()))
        .toList();
  }

  /** Says what is hidden, if anything is. */
  public Optional<String> warning() {
    return hidden.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "backups may be hidden, because somebody has stored an object under the name of their folder: "
                + Words.shortened(String.join(", ", hidden), 200)
                + ". Erase all its versions, or restore with a volume's id and --backup");
  }
}
