package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/** Adds a backup target, or changes its credentials or its use. */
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
    @Default("") String asOf)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "BackupTargetRequest";
  }
}
