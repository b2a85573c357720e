package io.sandrift.acceptance.cluster;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Tool;
import io.sandrift.load.Ports;
import io.sandrift.load.Program;
import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.Identity;
import io.sandrift.load.ensemble.Tls;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the manual's steps with Debian's package of ZooKeeper. The commands and lines come from
 * the pages. The test moves their paths into a temporary directory, and runs one node on loopback.
 */
@Timeout(180)
@Tag("long")
class DebianZooKeeperIT {

  private static final Pattern CODE_BLOCK = Pattern.compile("(?m)(^ {4}.*\n)+");
  private static final String PLAIN = "## Start ZooKeeper";
  private static final String SECURE = "### 2. Configure ZooKeeper";

  @TempDir Path root;
  private Process node;

  @BeforeEach
  void followThePlainSteps() throws Exception {
    Program.ZOOKEEPER.require();
    shell(
        """
        mkdir -p etc/zookeeper etc/default var/lib/zookeeper var/log/zookeeper
        cp -rL /etc/zookeeper/conf etc/zookeeper
        cp -r '%s' .
        """
            .formatted(Path.of("src/dist/ensemble").toAbsolutePath()));
    append("etc/zookeeper/conf/zoo.cfg", block("ensemble.md", PLAIN, 1));
    append("etc/default/zookeeper", block("ensemble.md", PLAIN, 2));
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (node != null) {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void plainNodeKeepsItsDataPurgesOldLogsAndWritesALog() throws Exception {
    int port = start("clientPort");

    createZnode(Ensemble.at("127.0.0.1:" + port));

    assertThat(root.resolve("var/lib/zookeeper/version-2")).isNotEmptyDirectory();
    assertThat(root.resolve("var/log/zookeeper/zookeeper.log"))
        .content()
        .contains("Purge task started");
  }

  @Test
  void securedNodeAcceptsAServersCertificateAndPassword() throws Exception {
    Program.OPENSSL.require();
    shell(block("ensemble.md", "### 1.", 0).replace("192.0.2.21", "localhost,127.0.0.1"));
    // Only root may give a file to another group.
    shell(block("ensemble.md", SECURE, 0).replace("-g zookeeper", ""));
    append("etc/default/zookeeper", block("ensemble.md", SECURE, 1));
    int port = start("secureClientPort");

    Path pki = root.resolve("pki");
    String password = Files.readString(pki.resolve("zookeeper-password")).strip();
    createZnode(
        new Ensemble(
            "localhost:" + port,
            new Tls(pki.resolve("authority.pem"), pki.resolve("server-1.pem")),
            new Identity(Identity.Scheme.SASL, "sandrift", password),
            false));
  }

  /** Starts the node as /etc/init.d/zookeeper does, and returns its port. */
  private int start(String portKey) throws IOException {
    Path conf = root.resolve("etc/zookeeper/conf");
    for (String name : List.of("zoo.cfg", "environment")) {
      Path file = conf.resolve(name);
      Files.writeString(file, movePaths(Files.readString(file)).replaceAll("(?m)^server\\..*", ""));
    }
    Properties settings = new Properties();
    try (Reader reader = Files.newBufferedReader(conf.resolve("zoo.cfg"))) {
      settings.load(reader);
    }
    // Checked before the start, so that a wrong page can't make the node use the machine's own.
    assertThat(settings)
        .containsEntry("dataDir", root + "/var/lib/zookeeper")
        .containsEntry("admin.enableServer", "false");
    int port = Ports.next();
    append("etc/zookeeper/conf/zoo.cfg", "%s=%d\n%1$sAddress=127.0.0.1\n".formatted(portKey, port));
    String script =
        """
        . etc/zookeeper/conf/environment
        . etc/default/zookeeper
        exec $JAVA -XX:TieredStopAtLevel=1 -cp $CLASSPATH $JAVA_OPTS -Dzookeeper.log.dir=$ZOO_LOG_DIR \
          -Dzookeeper.root.logger=$ZOO_LOG4J_PROP $ZOOMAIN $ZOOCFG
        """;
    node =
        new ProcessBuilder("bash", "-ec", script)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(root.resolve("output").toFile())
            .start();
    return port;
  }

  private void createZnode(Ensemble ensemble) throws Exception {
    try (CuratorFramework client = ensemble.client(Duration.ofSeconds(20))) {
      client.start();
      assertThat(client.blockUntilConnected(60, TimeUnit.SECONDS))
          .as("connected; the node printed:%n%s", Files.readString(root.resolve("output")))
          .isTrue();
      client.create().forPath("/probe", new byte[] {7});
      assertThat(client.getData().forPath("/probe")).containsExactly(7);
    }
  }

  /** A block of code after a heading, counted from 0, without its prompts. */
  private String block(String page, String heading, int index) throws IOException {
    String text = Files.readString(Path.of("../docs", page));
    String block =
        CODE_BLOCK
            .matcher(text.substring(text.indexOf(heading)))
            .results()
            .toList()
            .get(index)
            .group();
    return movePaths(block.replaceAll("(?m)^ {4}([#$] )?", ""));
  }

  private String movePaths(String text) {
    return text.replaceAll("(?<=[ =\"])/(etc|var)/", root + "/$1/");
  }

  private void append(String file, String lines) throws IOException {
    Files.writeString(root.resolve(file), lines, CREATE, APPEND);
  }

  private void shell(String script) throws Exception {
    Tool.run(Duration.ofSeconds(60), "bash", "-ec", "cd " + root + "\n" + script).expectSuccess();
  }
}
