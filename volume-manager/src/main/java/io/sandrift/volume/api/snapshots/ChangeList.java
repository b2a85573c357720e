package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the byte ranges in which two states of a volume may differ, in ascending order. An
 * answer without the required fields is refused, since an incremental copy would skip data.
 *
 * @param ranges may be empty although more pages follow
 * @param nextOffset where the next page begins; null on the last
 */
public record ChangeList(
    @JsonProperty(required = true) List<Range> ranges, @Nullable Long nextOffset) {

  /**
   * A range that may differ.
   *
   * @param zero whether it reads as zeros in the later state
   */
  public record Range(
      @JsonProperty(required = true) long offset,
      @JsonProperty(required = true) long length,
      boolean zero) {}
}
