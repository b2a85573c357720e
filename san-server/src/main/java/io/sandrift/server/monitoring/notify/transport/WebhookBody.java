package io.sandrift.server.monitoring.notify.transport;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.List;

/**
 * Builds the JSON body of a webhook notification, in the plain format or for Slack, Mattermost or
 * Teams. The text is escaped, so that no name becomes a link, a mention or markup. Does no I/O.
 */
final class WebhookBody {
  /** Mattermost takes 16,383 characters. */
  private static final int MAX_CHAT_CHARACTERS = 15_000;

  private WebhookBody() {}

  static ObjectNode of(Channel channel, Message message, ChannelTransport courier) {
    MessageText text = MessageText.of(message, channel.label(), courier);
    String whole = Words.shortened(text.subject() + "\n\n" + text.body(), MAX_CHAT_CHARACTERS);
    ObjectNode body = Json.MAPPER.createObjectNode();
    return switch (channel.format()) {
      case JSON ->
          plain(body, channel, message, courier.sender())
              .put("subject", text.subject())
              .put("text", text.body());
      case SLACK ->
          body.put("text", whole.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"))
              .put("mrkdwn", false)
              .put("unfurl_links", false);
      // Mattermost has no plain text. It finds neither markup nor mentions in a code block, but
      // expands Slack's <!channel> and <url|text> everywhere.
      case MATTERMOST ->
          body.put("text", "```\n" + whole.replace('`', '\'').replace('<', '‹') + "\n```");
      case TEAMS -> card(body, text);
      case LINES, OTLP, SPLUNK, ELASTIC ->
          throw new IllegalArgumentException(channel.format() + " is no format of notifications");
    };
  }

  private static ObjectNode plain(
      ObjectNode body, Channel channel, Message message, ServerId sender) {
    body.put("id", message.id())
        .put("at", Instant.ofEpochMilli(message.atMillis()).toString())
        .put("label", channel.label())
        .put("sender", sender.value())
        .put("test", message.opened().isEmpty() && message.ended().isEmpty());
    list(body.putArray("opened"), message.opened());
    list(body.putArray("ended"), message.ended());
    return body;
  }

  private static void list(ArrayNode views, List<Alert> alerts) {
    for (Alert alert : alerts) {
      ArrayNode volumes =
          views
              .addObject()
              .put("name", alert.name())
              .put("severity", alert.severity())
              .put("server", alert.server())
              .put("since", Instant.ofEpochMilli(alert.sinceMillis()).toString())
              .put("summary", alert.summary())
              .putArray("volumes");
      alert.volumes().forEach(volumes::add);
    }
  }

  /** An Adaptive Card. Unlike a TextBlock, a TextRun is not read as Markdown. */
  private static ObjectNode card(ObjectNode body, MessageText text) {
    ArrayNode blocks =
        body.put("type", "message")
            .putArray("attachments")
            .addObject()
            .put("contentType", "application/vnd.microsoft.card.adaptive")
            .putObject("content")
            .put("type", "AdaptiveCard")
            .put("version", "1.2")
            .putArray("body");
    textRun(blocks, text.subject()).put("weight", "bolder");
    text.lines().forEach(line -> textRun(blocks, line));
    return body;
  }

  private static ObjectNode textRun(ArrayNode blocks, String text) {
    return blocks
        .addObject()
        .put("type", "RichTextBlock")
        .putArray("inlines")
        .addObject()
        .put("type", "TextRun")
        .put("text", text);
  }
}
