package io.sandrift.volume.api.access;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import org.jspecify.annotations.Nullable;

/** Attaches a volume to a host. */
public record AttachmentRequest(
    @Default("true") boolean exclusive, boolean readOnly, @Nullable String secret)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "AttachmentRequest";
  }
}
