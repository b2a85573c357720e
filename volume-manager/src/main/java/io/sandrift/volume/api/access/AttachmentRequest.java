package io.sandrift.volume.api.access;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import org.jspecify.annotations.Nullable;

/**
 * Attaches a volume to a host.
 *
 * @param exclusive no other host may be attached meanwhile
 * @param secret the host's CHAP secret, 12 to 255 bytes; never shown again
 */
public record AttachmentRequest(
    @Default("true") boolean exclusive, boolean readOnly, @Nullable String secret)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "AttachmentRequest";
  }
}
