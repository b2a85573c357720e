package io.sandrift.acceptance.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.WebhookReceiver;
import io.sandrift.acceptance.backup.BackupSite;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each command in the tables of docs/tasks/automation.md twice, and checks what the page says
 * about the repeat. The commands build on each other.
 */
@Tag("long")
class RepeatedCommandsIT {

  /**
   * Each line has the page's name for a command, its further arguments, and a command that shows
   * its effect. A line without these columns only prepares later ones.
   */
  private static final String STEPS =
      """
      volume create                    | db --size 8MiB --partitions 2    | volume list
      volume resize                    | db --size 16MiB                  | volume list
      volume resize --size +50GiB      | db                               | volume list
      volume set                       | db --multipath                   | volume list
      volume label                     | db team=web                      | volume list
      volume limit                     | db --max-iops 5000               | volume limit db
      volume protect                   | db                               | volume list
      volume unprotect                 | db                               | volume list
      volume create log --size 8MiB --partitions 2 --replicas 1
      volume replicas                  | log 2                            | volume list
      snapshot create                  | log:monday                       | snapshot list log
      volume create                    | clone --from log:monday          | volume list
      volume rename                    | clone copy                       | volume list
      volume delete                    | copy --yes                       | volume list
      volume restore                   | copy                             | volume list
      snapshot publish                 | log:monday                       | snapshot list log
      snapshot unpublish               | log:monday                       | snapshot list log
      snapshot rollback                | log:monday                       | snapshot list log
      snapshot create db:old
      snapshot delete                  | db:old                           | snapshot list db
      snapshot schedule                | db --every 1d --keep 2 --every 7d --keep 2 | snapshot schedule list
      snapshot schedule remove --every | 7d db                            | snapshot schedule list
      snapshot schedule remove         | db                               | snapshot schedule list
      access allow                     | db --network 192.0.2.0/24        | access list db
      access deny                      | db --network 192.0.2.128/25      | access list db
      access forget                    | db --network 192.0.2.128/25      | access list db
      access close                     | db                               | access list db
      access open                      | db                               | access list db
      access chap                      | db --user ann --secret-file FILES/secret | access list db
      access chap --remove             | db --user ann                    | access list db
      attachment create                | log web1                         | attachment list log
      attachment delete                | log web1                         | attachment list log
      attachment token                 | log                              | its output
      backup target add                | nas file://FILES/nas --key-file FILES/key | backup target list
      backup create                    | log --to nas                     | backup list nas
      backup restore --as              | restored nas log                 | volume list
      backup create restored --to nas
      volume delete restored --yes --now --with-snapshots
      backup restore --all             | nas                              | volume list
      backup schedule                  | --label tier=gold --to nas --every 1d --keep 2 | backup schedule list
      backup schedule remove           | SCHEDULE                         | backup schedule list
      backup target remove             | nas                              | backup target list
      mirror pair                      | west TOKEN --as east             | mirror status
      volume create shop --size 8MiB --partitions 2
      mirror create                    | shop shop --to west --every 1h   | mirror status
      mirror set                       | shop --every 2h                  | mirror status
      mirror set                       | shop --add log                   | mirror status
      mirror set --remove              | log shop                         | mirror status
      mirror limit                     | west --quota 1TiB                | mirror status
      mirror demote                    | shop                             | mirror status
      mirror promote                   | shop                             | mirror status
      mirror delete                    | shop                             | mirror status
      server drain                     | b --no-move-data                 | server list
      server undrain                   | b                                | server list
      server maintenance --for         | 4h b --no-move-data              | server list
      server maintenance --end         | b                                | server list
      disk add DISKS/d2 --directory
      disk drain a:data-dir
      disk add                         | DISKS/d1 --directory             | disk list
      disk set                         | a:d1 --disk-class slow           | disk list
      disk drain                       | a:d1                             | disk list
      disk undrain                     | a:d1                             | disk list
      disk remove                      | a:d1                             | disk list
      policy set                       | gold round-robin                 | policy list
      balance set                      | advise                           | balance status
      notify add                       | chat --webhook WEBHOOK           | notify list
      notify remove                    | chat                             | notify list
      notify silence                   | --for 2h --server b              | notify silences
      user create                      | k8s --role admin --prefix k8s- --quota 1TiB | user list
      user quota                       | k8s 2TiB                         | user list
      user rotate                      | k8s                              | its output
      user delete                      | k8s                              | user list
      """;

  /** The fields that change without a command. */
  private static final Pattern MEASURED =
      Pattern.compile(
          "(used|capacity|standby|differing)Bytes|lagSeconds|syncedAt|points|transfer|next|pressure|waitMillis");

  @TempDir static Path files;
  private static TestingServer zookeeper;
  private static RestartableNode a;
  private static RestartableNode b;
  private static BackupSite west;
  private static WebhookReceiver webhook;
  private static String pairToken;

  /** What the page says about a command's repeat. */
  private record Claim(String name, int exitCode, boolean actsAgain) {}

  @BeforeAll
  static void start() throws Exception {
    zookeeper = new TestingServer();
    a = new RestartableNode(files.resolve("a"), "a", zookeeper.getConnectString());
    b = new RestartableNode(files.resolve("b"), "b", zookeeper.getConnectString());
    RestartableNode.startAll(a, b);
    west = new BackupSite(files.resolve("west"));
    webhook = new WebhookReceiver();
    pairToken = west.json("mirror token").path("token").asText();
    Files.createDirectories(a.disks().resolve("d1"));
    Files.createDirectories(a.disks().resolve("d2"));
    Files.createDirectory(files.resolve("nas"));
    Files.setPosixFilePermissions(
        Files.writeString(files.resolve("secret"), "sixteen-letters!"),
        PosixFilePermissions.fromString("rw-------"));
  }

  @AfterAll
  static void stop() throws IOException {
    RestartableNode.closeAll(a, b);
    west.close();
    webhook.close();
    zookeeper.close();
  }

  @Test
  void everyCommandOfThePageHasAStep() throws IOException {
    assertThat(STEPS.lines().map(step -> columns(step).get(0)))
        .containsAll(claims().stream().map(Claim::name).toList());
  }

  @TestFactory
  Stream<DynamicTest> aRepeatDoesWhatThePageSays() {
    return STEPS.lines().map(step -> DynamicTest.dynamicTest(step, () -> check(columns(step))));
  }

  private static void check(List<String> step) throws IOException {
    if (step.size() == 1) {
      a.run(filledIn(step.get(0)));
      return;
    }
    Claim claim =
        claims().stream().filter(each -> each.name().equals(step.get(0))).findAny().orElseThrow();
    String command = filledIn(step.get(0) + " " + step.get(1));
    String view = step.get(2);
    if (view.equals("its output")) {
      assertThat(claim.actsAgain()).isTrue();
      assertThat(json(command).get("token")).isNotEqualTo(json(command).get("token"));
      return;
    }
    JsonNode before = state(view);
    a.run(command);
    JsonNode first = awaitChange(view, before);
    if (claim.actsAgain()) {
      long second = Instant.now().getEpochSecond(); // Times are shown in whole seconds.
      await().until(() -> Instant.now().getEpochSecond() > second);
    }

    a.run(claim.exitCode(), command);

    if (claim.actsAgain()) {
      awaitChange(view, first);
    } else {
      assertThat(state(view)).isEqualTo(first);
    }
  }

  private static JsonNode awaitChange(String view, JsonNode before) {
    return await("a change of " + view)
        .pollDelay(Duration.ZERO)
        .atMost(Sandrift.DEADLINE)
        .until(() -> state(view), now -> !now.equals(before));
  }

  private static String filledIn(String command) throws IOException {
    return command
        .replace("FILES", files.toString())
        .replace("DISKS", a.disks().toString())
        .replace("WEBHOOK", webhook.url("/"))
        .replace("SCHEDULE", json("backup schedule list").findPath("id").asText())
        .replace("TOKEN", pairToken);
  }

  private static JsonNode json(String command) throws IOException {
    String output = a.run(command + " -o json");
    return Json.MAPPER.readTree(output.substring(output.indexOf('{')));
  }

  private static JsonNode state(String view) throws IOException {
    JsonNode state = json(view);
    removeMeasurements(state);
    return state;
  }

  private static void removeMeasurements(JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.properties().removeIf(field -> MEASURED.matcher(field.getKey()).matches());
    }
    node.forEach(RepeatedCommandsIT::removeMeasurements);
  }

  private static List<String> columns(String step) {
    return List.of(step.split(" +\\| +"));
  }

  private static List<Claim> claims() throws IOException {
    List<Claim> claims = new ArrayList<>();
    String heading = "";
    for (String line : Files.readAllLines(Path.of("..", "docs", "tasks", "automation.md"))) {
      heading = line.startsWith("#") ? line : heading;
      if (heading.startsWith("### The repeat") && line.startsWith("| ")) {
        int exitCode = Character.isDigit(line.charAt(2)) ? line.charAt(2) - '0' : 0;
        boolean actsAgain = heading.endsWith("acts again");
        Pattern.compile("`([a-z]+ [^`]+)`")
            .matcher(line)
            .results()
            .forEach(name -> claims.add(new Claim(name.group(1), exitCode, actsAgain)));
      }
    }
    assertThat(claims).hasSizeGreaterThan(50);
    return claims;
  }
}
