package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/**
 * The backups of deleted volumes that a request has deleted, or would delete.
 *
 * @param remaining how many more have expired, and need another request
 */
@AnswerOf("POST /v1/backup-targets/{target}/expirations")
public record ExpirationView(List<ExpiredVolume> volumes, int remaining, boolean dryRun) {

  /**
   * A deleted volume whose backups expire.
   *
   * @param backups how many expire
   * @param newest the id of the newest of them
   */
  public record ExpiredVolume(String volumeId, String volume, int backups, String newest) {}
}
