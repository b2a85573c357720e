package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.Schema;

/**
 * Adds a backup target, or changes its credentials or its use.
 *
 * @param url s3://BUCKET/PREFIX or file:///DIRECTORY
 * @param authority PEM certificates to trust
 * @param encryptionSecret the key, in 64 hexadecimal digits
 * @param encrypted must be false if there is no key
 * @param takeOver write in place of another cluster
 * @param immutableFor lock new backups for at least that long, such as 30d, or off. If it is left
 *     out, it stays as it was
 * @param asOf only read, and only the immutable backups that the store had then
 */
public record BackupTargetRequest(
    String url,
    @Default("") String endpoint,
    @Default("") String region,
    @Default("") String authority,
    @Default("") String accessKeyId,
    @Default("") String secretAccessKey,
    @Default("") String encryptionSecret,
    @Default("true") boolean encrypted,
    boolean readOnly,
    boolean takeOver,
    @Default("") String immutableFor,
    @Schema(format = "date-time") @Default("") String asOf)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "BackupTargetRequest";
  }
}
