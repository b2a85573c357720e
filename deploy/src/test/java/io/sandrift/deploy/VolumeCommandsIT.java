package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.server.node.Node;
import io.sandrift.server.node.Running;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code sandrift volume ...} against a running server: exit codes, and what is printed where. */
@Timeout(60)
class VolumeCommandsIT {

  /** A command's exit code and output. */
  private record Outcome(int exitCode, String out, String err) {}

  @TempDir static Path directory;

  private static Node node;
  private static Running running;

  @BeforeAll
  static void start() throws Exception {
    node =
        new Node(
            new SettingsReader()
                .flag(ServerSettings.DATA_DIR, directory.resolve("data").toString())
                .flag(ServerSettings.PORTALS, "127.0.0.1:0")
                .flag(ServerSettings.ADMIN_ADDRESS, "127.0.0.1:0")
                .flag(ServerSettings.ADMIN_REQUIRE_TOKEN, "false")
                .conclude(),
            "test",
            volume -> {});
    running = node.start();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void deleteAll() {
    running.catalog().list().forEach(volume -> running.catalog().delete(volume.name()));
  }

  @Test
  void aCreatedVolumeIsPrintedWithItsUrl() {
    Outcome outcome = volume("create", "scratch", "--size", "10GiB");
    assertThat(outcome.exitCode()).isZero();
    assertThat(outcome.out())
        .containsPattern("Size +10GiB")
        .containsPattern("URL +iscsi://127.0.0.1:\\d+/iqn.2026-11.io.sandrift:scratch/0\n");
  }

  @Test
  void creatingTheSameVolumeAgainSucceeds() {
    volume("create", "scratch", "--size", "10GiB");
    assertThat(volume("create", "scratch", "--size", "10GiB").exitCode()).isZero();
  }

  @Test
  void creatingADifferentVolumeOfTheSameNameIsAConflict() {
    volume("create", "scratch", "--size", "10GiB");
    Outcome outcome = volume("create", "scratch", "--size", "11GiB");
    assertThat(outcome.exitCode()).isEqualTo(4);
    assertThat(outcome.err()).contains("its size is 10GiB");
    assertThat(outcome.out()).isEmpty();
  }

  @Test
  void everyOptionOfCreateReachesTheVolume() throws Exception {
    Outcome outcome =
        volume(
            "create",
            "db.prod",
            "--size=1TiB",
            "--block-size=4096",
            "--stripe-unit=256KiB",
            "--partitions=8",
            "--service-class=gold",
            "-o",
            "json");
    JsonNode volume = new ObjectMapper().readTree(outcome.out());
    assertThat(volume.path("sizeBytes").asLong()).isEqualTo(1L << 40);
    assertThat(volume.path("blockBytes").asInt()).isEqualTo(4096);
    assertThat(volume.path("stripeUnitBytes").asInt()).isEqualTo(256 << 10);
    assertThat(volume.path("partitions").asInt()).isEqualTo(8);
    assertThat(volume.path("serviceClass").asText()).isEqualTo("gold");
  }

  @Test
  @Tag("S11")
  void volumesAreListedAsATable() {
    volume("create", "b", "--size", "1MiB");
    volume("create", "a", "--size", "64TiB");
    assertThat(volume("list").out().lines())
        .satisfiesExactly(
            heading -> assertThat(heading).startsWith("NAME  SIZE"),
            line -> assertThat(line).matches("a +64TiB +0B +yes +0 +1/1 +single-copy"),
            line -> assertThat(line).matches("b +1MiB +0B +yes +0 +1/1 +single-copy"));
  }

  @Test
  @Tag("S11")
  void aPageOfASearchSaysWhereItIs() {
    for (String name : List.of("db1", "db2", "db3", "db4", "web")) {
      volume("create", name, "--size", "1MiB");
    }

    Outcome outcome = volume("list", "--search", "DB", "--reverse", "--limit", "1", "--page", "2");

    assertThat(outcome.out().lines().skip(1)).singleElement().asString().startsWith("db3 ");
    assertThat(outcome.err()).contains("2 to 2 of 4 volumes; --page 3 shows more");
  }

  @Test
  void volumesAreListedAsJson() throws Exception {
    volume("create", "a", "--size", "1MiB");
    JsonNode list = new ObjectMapper().readTree(volume("list", "-o", "json").out());
    assertThat(list.at("/volumes/0/name").asText()).isEqualTo("a");
  }

  @Test
  void volumesAreListedAsYaml() {
    volume("create", "a", "--size", "1MiB");
    assertThat(volume("list", "-o", "yaml").out()).startsWith("volumes:\n- name: a\n");
  }

  @Test
  void anEmptyListIsReportedOnStandardErrorOnly() {
    Outcome outcome = volume("list");
    assertThat(outcome.exitCode()).isZero();
    assertThat(outcome.out()).isEmpty();
    assertThat(outcome.err()).contains("No volumes yet");
  }

  @Test
  void aVolumeIsShownByItsNameOrItsTargetsName() {
    volume("create", "a", "--size", "1MiB");
    assertThat(volume("show", "a").out()).containsPattern("Name +a\n");
    assertThat(volume("show", "iqn.2026-11.io.sandrift:a").out()).containsPattern("Name +a\n");
  }

  @Test
  void aVolumeGrows() {
    volume("create", "a", "--size", "1MiB");
    assertThat(volume("resize", "a", "--size", "2MiB").out()).containsPattern("Size +2MiB");
  }

  @ParameterizedTest
  @CsvSource({
    "500MB, 512, 500000256",
    "1.1GiB, 512, 1181116416",
    "10Gi, 512, 10737418240",
    "10GB, 4096, 10000003072",
    "10GB, 4KiB, 10000003072"
  })
  void aSizeIsRoundedUpToWholeBlocks(String size, String block, long bytes) throws Exception {
    Outcome outcome = volume("create", "a", "--size", size, "--block-size", block, "-o", "json");
    assertThat(outcome.err()).isEmpty();
    assertThat(new ObjectMapper().readTree(outcome.out()).path("sizeBytes").asLong())
        .isEqualTo(bytes);
  }

  @Test
  void aVolumeGrowsToWholeBlocks() throws Exception {
    volume("create", "a", "--size", "1MiB", "--block-size", "4096");
    Outcome outcome = volume("resize", "a", "--size", "500MB", "-o", "json");
    assertThat(new ObjectMapper().readTree(outcome.out()).path("sizeBytes").asLong())
        .isEqualTo(500002816);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"http://%s/v1", "http://%s/v1/", "http://%s/", "%s", "http://%s", " %s\r"})
  void theAddressThatAServerPrintsIsAccepted(String form) {
    Outcome outcome = run("volume", "list", "--admin", form.formatted(running.self().admin()));
    assertThat(outcome.err()).contains("No volumes yet");
  }

  @Test
  void aVolumeDoesNotShrink() {
    volume("create", "a", "--size", "2MiB");
    Outcome outcome = volume("resize", "a", "--size", "1MiB");
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains("can only grow");
  }

  @Test
  void aVolumeIsDeletedWithYes() {
    volume("create", "a", "--size", "1MiB");
    assertThat(volume("delete", "a", "--yes").exitCode()).isZero();
    assertThat(volume("show", "a").exitCode()).isEqualTo(3);
  }

  @Test
  void deletionWithoutATerminalForConfirmationDeletesNothing() {
    volume("create", "a", "--size", "1MiB");
    Outcome outcome = volume("delete", "a");
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains("repeat with --yes");
    assertThat(volume("show", "a").exitCode()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"show a", "resize a --size 2MiB", "delete a --yes", "delete a"})
  void aVolumeThatIsNotThereIsNotFound(String command) {
    Outcome outcome = volume(command.split(" "));
    assertThat(outcome.exitCode()).isEqualTo(3);
    assertThat(outcome.err()).isEqualTo("sandrift: there is no volume 'a'\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "session list --volume nope|there is no volume 'nope'",
        "session list --server server-7|there is no server 'server-7'",
        "repartition plan --remove server-7|there is no server 'server-7'",
        "repartition plan --rebalance capacity --volume nope|there is no volume 'nope'",
        "access forget a --network 10.9.0.0/16|no rule about these",
        "access chap a --user nobody --remove|no such CHAP user, 'nobody'",
        "server drain server-7|there is no server 'server-7'",
        "policy set gold|Missing required parameter",
        "volume load nope|there is no volume 'nope'",
        "user delete nobody|there is no user 'nobody'",
      })
  void aMissingObjectIsAlwaysAnError(String command, String message) {
    volume("create", "a", "--size", "1MiB");
    Outcome outcome = at(command.split(" "));
    assertThat(outcome.err()).contains(message);
    assertThat(outcome.exitCode()).isNotZero();
  }

  @Test
  void aVolumeThatNobodyUsesHasNoSessions() {
    volume("create", "a", "--size", "1MiB");
    Outcome outcome = at("session", "list", "--volume", "a");
    assertThat(outcome.exitCode()).isZero();
    assertThat(outcome.out().lines()).hasSize(1);
  }

  @Test
  void aPolicyForAClassWithoutVolumesIsSetWithAWarning() {
    volume("create", "a", "--size", "1MiB", "--service-class", "silver");
    assertThat(at("policy", "set", "silver", "round-robin").err()).isEmpty();
    Outcome outcome = at("policy", "set", "sliver", "round-robin");
    assertThat(outcome.exitCode()).isZero();
    assertThat(outcome.err()).contains("No volume is of class 'sliver' yet");
  }

  @Test
  void anErrorShowsNoPartOfASecretInAUrl() {
    String url = "iscsi://u%pa@ss/SECRET12@127.0.0.1:1/iqn.2026-11.io.sandrift:a";
    for (String[] command :
        List.of(
            new String[] {"client", "info", url},
            new String[] {"client", "info", url + "/0"},
            new String[] {"client", "info", url + "/0", url + "/0"},
            new String[] {"client", "ls", "u%pa@ss/SECRET12@host:99999"},
            new String[] {"volume", "export", "a", "--to", url, "--volume-url", url + "/0"})) {
      Outcome outcome = run(command);
      assertThat(outcome.exitCode()).as(outcome.err()).isNotZero();
      assertThat(outcome.err()).isNotEmpty().doesNotContain("SECRET").doesNotContain("pa@ss");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "create|Missing required parameter",
        "create a|Missing required option: '--size=SIZE'",
        "create a --size ten|'ten' is not a size",
        "create a --size 0|1MiB to 64TiB",
        "create a --size 65TiB|1MiB to 64TiB",
        "create a --size 1MiB --block-size 1024|512 or 4096",
        "create a --size 1MiB --stripe-unit 3MiB|power of two",
        "create a --size 1MiB --stripe-unit 8GiB|power of two",
        "create a --size 1MiB --partitions 0|1 to 1024",
        "create A --size 1MiB|volume name 'A'",
        "create ../x --size 1MiB|volume name '../x'",
        "list -o xml|expected one of [table, wide, json, yaml]",
        "list --shuffle|Unknown option: '--shuffle'",
        "list --admin nowhere|HOST:PORT",
        "list --admin ftp://127.0.0.1:1|HOST:PORT",
        "remove a|Did you mean 'sandrift volume delete'?",
        "''|say what to do"
      })
  void aWrongCommandLineIsAUsageErrorThatSaysWhatWasExpected(String command, String message) {
    Outcome outcome = run(("volume " + command).strip().split(" "));
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains(message);
  }

  @Test
  void withoutAServerTheCommandSaysHowToStartOne() {
    Outcome outcome = run("volume", "list", "--admin", "127.0.0.1:1");
    assertThat(outcome.exitCode()).isEqualTo(5);
    assertThat(outcome.err()).contains("127.0.0.1:1").contains("sandrift demo").contains("--admin");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--help",
        "demo --help",
        "server --help",
        "volume --help",
        "volume create --help",
        "volume list --help",
        "volume show --help",
        "volume resize --help",
        "volume delete --help"
      })
  void everyHelpHasExamplesAndExitCodes(String command) {
    Outcome outcome = run(command.split(" "));
    assertThat(outcome.exitCode()).isZero();
    assertThat(outcome.out()).contains("Examples:").contains("Exit codes:");
  }

  @Test
  void everySettingIsListedWithDefaultRangeAndUnit() {
    String list = run("server", "--help-settings").out();
    ServerSettings.all()
        .forEach(
            setting ->
                assertThat(list)
                    .contains(setting.key(), setting.defaultText(), setting.range())
                    .contains(setting.sentence()));
  }

  @Test
  void settingsAreListedAsJsonToo() throws Exception {
    JsonNode list =
        new ObjectMapper().readTree(run("server", "--help-settings", "-o", "json").out());
    assertThat(list).hasSize(ServerSettings.all().size());
    assertThat(list.at("/0/variable").asText()).isEqualTo("SANDRIFT_SERVER_ID");
  }

  @Test
  void aWrongSettingIsAUsageError() {
    Outcome outcome = run("server", "--limits-sessions", "none");
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains("limits.sessions = 'none'").contains("1 to 65535");
  }

  @Test
  void anUnknownFlagIsAnsweredWithSimilarFlags() {
    Outcome outcome = run("server", "--limits-session", "1");
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains("--limits-sessions");
  }

  @ParameterizedTest
  @ValueSource(strings = {"bash", "zsh"})
  void theCompletionScriptIsPrinted(String shell) {
    Outcome outcome = run("completion", shell);
    assertThat(outcome.exitCode()).isZero();
    assertThat(outcome.out()).contains("complete -F", "resize", "--service-class");
  }

  @ParameterizedTest
  @CsvSource({
    "volume show, d, db",
    "session list --volume, l, log",
    "snapshot create, d, db:",
    "volume create, d, ''"
  })
  void theClustersVolumesAreCompleted(String command, String begun, String offered) {
    volume("create", "db", "--size", "1MiB");
    volume("create", "log", "--size", "1MiB");
    String line =
        command.replaceFirst("\\S+ \\S+", "sandrift $0 --admin " + running.self().admin());

    assertThat(run("completion", "bash", "--values-after", line + " " + begun).out().strip())
        .isEqualTo(offered);
  }

  @Test
  void aBackupWithoutAnyTargetSaysHowToAddOne() {
    Outcome outcome = at("backup", "create", "db");
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains("sandrift backup target add");
  }

  @Test
  void theVersionIsPrinted() {
    assertThat(run("--version").out()).startsWith("sandrift ");
  }

  private static Outcome volume(String... arguments) {
    String[] all = new String[arguments.length + 1];
    all[0] = "volume";
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    return at(all);
  }

  /** Runs a command with the running server's address. */
  private static Outcome at(String... arguments) {
    String[] all = Arrays.copyOf(arguments, arguments.length + 2);
    all[all.length - 2] = "--admin";
    all[all.length - 1] = running.self().admin();
    return run(all);
  }

  private static Outcome run(String... arguments) {
    CommandLine line = Sandrift.commandLineFor(arguments.length > 0 ? arguments[0] : "", Map.of());
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(err));
    line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
    int exitCode = line.execute(arguments);
    return new Outcome(exitCode, out.toString(), err.toString());
  }
}
