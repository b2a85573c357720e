package io.sandrift.load.membership;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes a server's cluster registration ({@link Member}) as the JSON that its znode
 * holds. Fields that a newer version added are ignored, so that a cluster can be upgraded one
 * server at a time.
 */
final class MemberJson {

  /** The nullable fields are missing in the records of older versions. */
  private record Stored(
      String id,
      UUID dataId,
      List<String> portals,
      @Nullable SortedSet<String> services,
      @Nullable SortedSet<String> abilities,
      @Nullable String zone,
      String peer,
      String admin,
      @Nullable Double weight,
      String version,
      String started,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable String accessDefaults) {}

  private MemberJson() {}

  static byte[] encode(Member member) {
    return Json.bytes(
        new Stored(
            member.id().value(),
            member.dataId(),
            member.portals(),
            new TreeSet<>(member.services()),
            new TreeSet<>(member.abilities()),
            member.zone(),
            member.peer(),
            member.admin(),
            member.weight(),
            member.version(),
            member.started().toString(),
            member.accessDefaults()));
  }

  /**
   * @throws MembershipException if the bytes are not a valid member record
   */
  static Member decode(byte[] bytes) {
    try {
      Stored stored = Json.read(bytes, Stored.class);
      return new Member(
          new ServerId(stored.id()),
          requireNonNull(stored.dataId()),
          stored.portals(),
          requireNonNull(stored.peer()),
          requireNonNull(stored.admin()),
          requireNonNullElse(stored.weight(), 1.0),
          requireNonNullElse(stored.services(), Set.of()),
          requireNonNull(stored.version()),
          Instant.parse(stored.started()),
          requireNonNullElse(stored.abilities(), Set.of()),
          requireNonNullElse(stored.zone(), ""),
          requireNonNullElse(stored.accessDefaults(), ""));
    } catch (IOException | RuntimeException e) {
      throw new MembershipException("a member's record in ZooKeeper can't be read: " + e, e);
    }
  }
}
