package io.sandrift.deploy.csi.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a node logs in with: the publish context. Anyone in the Kubernetes cluster may read it, so
 * it holds no secret.
 *
 * @param portals in the order in which they are tried
 * @param chapUser empty without CHAP
 */
public record Login(
    String initiator,
    String target,
    String wwid,
    List<String> portals,
    boolean multipath,
    boolean readOnly,
    String chapUser) {

  private static final Pattern WORD = Pattern.compile("([\\w\\[][\\w.:\\[\\]-]*)?");

  /** These words become arguments of commands. */
  public Login {
    portals = List.copyOf(portals);
    if (!Stream.concat(Stream.of(initiator, target, wwid, chapUser), portals.stream())
        .allMatch(WORD.asMatchPredicate())) {
      throw Refusal.invalid("the publish context is not one of this driver");
    }
  }

  /**
   * Reads the API's answer. Paths of a multipath volume need their own servers; a single path
   * follows the group portal.
   */
  public static Login of(JsonNode attachment) {
    boolean multipath = attachment.path("multipath").asBoolean();
    JsonNode group = attachment.path("groupPortals");
    return new Login(
        attachment.path("initiator").asText(),
        attachment.path("target").asText(),
        attachment.path("wwid").asText(),
        (multipath || group.isEmpty() ? attachment.path("portals") : group)
            .valueStream()
            .map(JsonNode::asText)
            .toList(),
        multipath,
        attachment.path("readOnly").asBoolean(),
        attachment.path("chapUser").asText());
  }

  public static Login of(Map<String, String> context) {
    UnaryOperator<String> field =
        name -> Refusal.require(context.getOrDefault(name, ""), name + " in its publish context");
    return new Login(
        field.apply("initiator"),
        field.apply("target"),
        field.apply("wwid"),
        List.of(field.apply("portals").split(",")),
        Boolean.parseBoolean(field.apply("multipath")),
        Boolean.parseBoolean(field.apply("readOnly")),
        context.getOrDefault("chapUser", ""));
  }

  public Map<String, String> context() {
    return Map.of(
        "initiator",
        initiator,
        "target",
        target,
        "wwid",
        wwid,
        "portals",
        String.join(",", portals),
        "multipath",
        Boolean.toString(multipath),
        "readOnly",
        Boolean.toString(readOnly),
        "chapUser",
        chapUser);
  }
}
