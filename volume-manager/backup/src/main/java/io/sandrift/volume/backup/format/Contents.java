package io.sandrift.volume.backup.format;

import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;

/**
 * What a target's list shows.
 *
 * @param backups by volume and id
 * @param hidden the folders of roots that look empty, and whose name an object has
 */
public record Contents(List<BackupName> backups, List<String> hidden) {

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
