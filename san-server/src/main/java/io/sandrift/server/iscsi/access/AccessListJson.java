package io.sandrift.server.iscsi.access;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts an {@link AccessList} to and from the JSON that is stored in its znode. */
final class AccessListJson {
  private static final int FORMAT = 1;

  /** Versions that don't know attachments can't read this format, and so let nobody in. */
  private static final int FORMAT_WITH_ATTACHMENTS = 2;

  /**
   * @param chapInitiators beside the users, because older versions take a user's value for its
   *     sealed secret
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private record Stored(
      boolean open,
      @Nullable List<Rule> rules,
      @Nullable SortedMap<String, String> chapUsers,
      @Nullable SortedMap<String, List<String>> chapInitiators,
      AccessList.@Nullable Mutual mutual,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable List<Attachment> attachments,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean inherited) {}

  private record Rule(boolean allow, String initiator, String network) {}

  private AccessListJson() {}

  static byte[] encode(AccessList list) {
    List<Rule> rules =
        list.rules().stream()
            .map(rule -> new Rule(rule.isAllowed(), rule.initiator(), rule.network()))
            .toList();
    SortedMap<String, List<String>> tied = new TreeMap<>();
    list.tied()
        .forEach(
            (user, patterns) ->
                tied.put(user, patterns.stream().map(InitiatorPattern::value).toList()));
    return Json.stored(
        list.attachments().isEmpty() ? FORMAT : FORMAT_WITH_ATTACHMENTS,
        new Stored(
            list.isOpen(),
            rules,
            list.chapUsers(),
            tied,
            list.mutual(),
            list.attachments().all(),
            list.isInherited()));
  }

  /**
   * @throws IOException if the bytes are no list, or of a newer format
   */
  static AccessList decode(byte[] bytes) throws IOException {
    Stored stored = Json.readStored(bytes, FORMAT_WITH_ATTACHMENTS, Stored.class);
    try {
      List<AccessRule> rules =
          requireNonNullElse(stored.rules(), List.<Rule>of()).stream()
              .map(rule -> new AccessRule(rule.allow(), rule.initiator(), rule.network()))
              .toList();
      SortedMap<String, List<InitiatorPattern>> tied = new TreeMap<>();
      if (stored.chapInitiators() != null) {
        stored
            .chapInitiators()
            .forEach(
                (user, names) ->
                    tied.put(user, names.stream().map(InitiatorPattern::new).toList()));
      }
      return new AccessList(
          stored.open(),
          rules,
          requireNonNullElse(stored.chapUsers(), new TreeMap<>()),
          stored.mutual(),
          tied,
          new Attachments(requireNonNullElse(stored.attachments(), List.of())),
          stored.inherited());
    } catch (RuntimeException e) {
      throw new IOException(e.toString(), e);
    }
  }
}
