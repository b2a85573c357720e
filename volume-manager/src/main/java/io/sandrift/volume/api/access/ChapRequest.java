package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sets a CHAP user of a volume.
 *
 * @param secret can be left out with initiators, when the user has one
 * @param initiators names of the initiators that may be this user, * at the end for all that begin
 *     so; empty for all. Left out, it stays as it is
 */
public record ChapRequest(
    String user,
    @Schema(writeOnly = true, minLength = 12, maxLength = 255) @Nullable String secret,
    @Schema(maxItems = 64) @Nullable List<String> initiators,
    @JsonUnwrapped Revocation revocation)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "ChapRequest";
  }
}
