package io.sandrift.server.admin.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.MissingServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The result of sending a query to several servers: their replies, and the list of servers that
 * didn't reply.
 *
 * @param views the answers of those that gave one
 * @param missing the others: {@code [{"server": ..., "reason": ...}]}
 */
public record GatheredReplies(List<JsonNode> views, ArrayNode missing) {

  /** Asks all members, this server among them; waits no longer than {@link UsageQuery#TIMEOUT}. */
  public static GatheredReplies ask(
      ServerStatus status, PeerQueries peers, String topic, JsonNode question) {
    return from(peers.askAll(status.running(), topic, question, UsageQuery.TIMEOUT));
  }

  public static GatheredReplies from(Map<ServerId, PeerQueries.Reply> replies) {
    List<JsonNode> views = new ArrayList<>();
    ArrayNode missing = JsonNodeFactory.instance.arrayNode();
    replies.forEach(
        (server, reply) -> {
          if (reply.view() != null) {
            views.add(reply.view());
          } else {
            missing.addObject().put("server", server.value()).put("reason", reply.missing());
          }
        });
    return new GatheredReplies(views, missing);
  }

  /** The answers as records. */
  public <T extends Record> List<T> views(Class<T> type) {
    return views.stream().map(view -> read(view, type)).toList();
  }

  public List<MissingServer> missingServers() {
    return missing.valueStream().map(server -> read(server, MissingServer.class)).toList();
  }

  /** One server's answer as a record. */
  public static <T extends Record> T read(JsonNode view, Class<T> type) {
    try {
      return AnswerJson.read(view, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The elements of all answers, if those are lists. */
  public List<JsonNode> elements() {
    List<JsonNode> elements = new ArrayList<>();
    views.forEach(list -> list.forEach(elements::add));
    return elements;
  }
}
