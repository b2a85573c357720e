package io.sandrift.volume.api.backups;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.Expected;
import io.sandrift.volume.api.NonNegative;
import io.sandrift.volume.api.Schema;
import io.sandrift.volume.api.snapshots.TimeOfDayRequest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the backups of a volume, of a service class, or of the volumes with a label.
 *
 * @param verifyEvery an interval, or never. Unless given, a new schedule gets 1w, and an existing
 *     one keeps its own
 * @param prune earlier backups lose the rules that they were made under
 * @param bytesPerSecond limit of the job; 0 for none
 */
public record BackupScheduleRequest(
    @Nullable String volume,
    @Nullable String serviceClass,
    @Nullable String label,
    @Schema(required = true) List<Rule> rules,
    Optional<String> verifyEvery,
    boolean prune,
    @Default("0") @NonNegative long bytesPerSecond)
    implements ApiRequest {

  private static final String RULE = "a rule is an object such as {\"every\":\"1h\",\"keep\":24}";

  /** How often backups are made, and how many of them stay. */
  @Expected(RULE)
  public record Rule(String every, @Expected(RULE) int keep, @JsonUnwrapped TimeOfDayRequest start)
      implements ApiRequest {}
}
