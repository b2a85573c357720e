package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets a CHAP user of a volume. */
public record ChapRequest(
    String user,
    @Nullable String secret,
    @Nullable List<String> initiators,
    @JsonUnwrapped Revocation revocation)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "ChapRequest";
  }
}
