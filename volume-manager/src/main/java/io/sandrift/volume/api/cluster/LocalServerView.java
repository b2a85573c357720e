package io.sandrift.volume.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;

/**
 * The server that answers.
 *
 * @param members all running servers, this one among them
 */
public record LocalServerView(
    String id, @JsonUnwrapped Registration registration, Store store, List<Member> members) {

  /** The space for volumes on this server. */
  public record Store(long capacityBytes, long allocatedBytes) {}

  /** A running server. */
  public record Member(String id, @JsonUnwrapped Registration registration) {}
}
