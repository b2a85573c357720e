package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adds a notification channel. It may have only the fields of its kind. */
public record ChannelRequest(
    String name,
    String kind,
    @Default("") String authority,
    Optional<String> label,
    Optional<Boolean> onlyCritical,
    Optional<String> secretUrl,
    @Nullable String format,
    Optional<Long> everySeconds,
    Optional<String> address,
    Optional<String> smtp,
    @Nullable String tls,
    Optional<String> user,
    Optional<String> password,
    Optional<String> from,
    Optional<List<String>> to)
    implements ApiRequest {

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "ChannelRequest";
  }
}
