package io.sandrift.volume.api.backups;

import java.util.List;

/**
 * The backups of deleted volumes that a request has deleted, or would delete.
 *
 * @param remaining further expired backups. Repeat the request after a collection
 */
public record ExpirationView(List<ExpiredVolume> volumes, int remaining, boolean dryRun) {

  /**
   * A deleted volume whose backups expire.
   *
   * @param backups how many of its backups expire
   * @param newest the id of the newest of them
   */
  public record ExpiredVolume(String volumeId, String volume, int backups, String newest) {}
}
