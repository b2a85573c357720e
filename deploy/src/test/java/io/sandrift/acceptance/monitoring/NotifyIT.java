package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.WebhookReceiver;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code sandrift notify}, at one server in this process. */
@Timeout(300)
class NotifyIT {
  @TempDir Path directory;

  private RestartableNode start() throws Exception {
    return RestartableNode.startAlone(
        directory, new SettingsReader().flag(ServerSettings.NOTIFY_GROUP_WAIT, "100ms"));
  }

  @Test
  void anAlertReachesAWebhookWhenItsSilenceIsEnded() throws Exception {
    try (WebhookReceiver receiver = new WebhookReceiver();
        RestartableNode node = start()) {
      node.run("notify add hook --label lab --webhook " + receiver.url("/hidden-part"));
      node.run("notify add alive --heartbeat " + receiver.url("/hidden-part"));
      receiver.awaitHeartbeat();
      String silence =
          Json.MAPPER
              .readTree(node.run("notify silence --for 1h --alert overcommitted -o json"))
              .path("id")
              .asText();
      node.run("volume create huge --size 64TiB");
      node.eventually("cluster alerts", "Overcommitted");
      assertThat(node.run("notify test hook")).contains("sent by one");

      node.run("notify unsilence " + silence);

      assertThat(receiver.awaitMessages(2))
          .containsExactly("one [lab] Test", "one [lab] WARNING: Overcommitted");
      assertThat(node.run("notify list -o json") + node.run("audit -o json"))
          .contains(receiver.url(""))
          .doesNotContain("hidden-part");
    }
  }

  @Tag("long")
  @Test
  void mistakesAreRefusedWithTheirCause() throws Exception {
    String closed;
    try (WebhookReceiver receiver = new WebhookReceiver()) {
      closed = receiver.url("/hidden-part");
    }
    try (RestartableNode node = start()) {
      assertThat(node.run(3, "notify test")).contains("notify add");
      assertThat(node.run(2, "notify add a")).contains("one of --mail");
      assertThat(node.run(2, "notify add a --mail a@example.com")).contains("--smtp and --from");
      assertThat(node.run(2, "notify add a --every 1m --webhook " + closed))
          .contains("--every doesn't go");
      assertThat(node.run(2, "notify add a --every 1s --heartbeat " + closed))
          .contains("10s to 1d");
      assertThat(node.run(2, "notify add a/b --webhook " + closed)).contains("lower-case letters");
      assertThat(node.run(2, "notify add a --format irc --webhook " + closed))
          .contains("mattermost");
      assertThat(node.run(2, "notify silence --for 1h --alert Full")).contains("StoreFull");
      assertThat(node.run(2, "notify silence --for 91d")).contains("90d");
      node.run("notify add a --webhook " + closed);
      assertThat(node.run(4, "notify add a --webhook " + closed)).contains("already");
      assertThat(node.run(1, "notify test"))
          .contains("can't be reached")
          .doesNotContain("hidden-part");
      node.run("notify remove a");
      assertThat(node.run(3, "notify test a")).contains("no channel");
    }
  }
}
