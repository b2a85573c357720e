package io.sandrift.acceptance.sso;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.load.Ports;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import org.awaitility.Awaitility;

/** A server, and the process of an identity provider on loopback that a test configures. */
final class ProviderFixture implements AutoCloseable {
  static final String SECRET = "the-secret-of-the-client-sandrift";

  final int port = Ports.next();
  final String url = "http://127.0.0.1:" + port;

  private final Path directory;
  private final RunningCluster cluster;
  private final KeyPair keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
  private Process provider;

  ProviderFixture(Path directory) throws Exception {
    this.directory = directory;
    cluster = RunningCluster.start(1, Files.createDirectory(directory.resolve("cluster")));
  }

  /** A resource with its variables replaced. The signing keys are escaped for JSON. */
  String template(String name, Path installation) throws IOException {
    try (InputStream file = ProviderFixture.class.getResourceAsStream(name)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8)
          .replace("$INSTALLATION", installation.toString())
          .replace("$DIRECTORY", directory.toString())
          .replace("$PORT", Integer.toString(port))
          .replace("$SECRET", SECRET)
          .replace("$LOOPBACK", RunningLogin.REDIRECT)
          .replace("$PRIVATE_KEY", pem("PRIVATE", keys.getPrivate().getEncoded()))
          .replace("$PUBLIC_KEY", pem("PUBLIC", keys.getPublic().getEncoded()));
    }
  }

  private static String pem(String kind, byte[] key) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key);
    return String.join(
            "\n", "-----BEGIN " + kind + " KEY-----", lines, "-----END " + kind + " KEY-----", "")
        .replace("\n", "\\n");
  }

  /** Returns once the provider answers at this path. */
  void startProvider(String path, Map<String, String> environment, String... command)
      throws IOException {
    Path log = directory.resolve("provider.log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().putAll(environment);
    provider = builder.start();
    Visitor visitor = new Visitor();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(500))
        .failFast(() -> !provider.isAlive())
        .ignoreExceptions()
        .until(() -> visitor.get(url + path).statusCode() == 200);
  }

  /** Switches single sign-on on with this client secret, and returns the command's output. */
  String set(int exitCode, String secret, String options) throws IOException {
    Path file = directory.resolve("secret");
    DurableFiles.replacePrivate(file, secret.getBytes(StandardCharsets.UTF_8), null);
    return run(
        exitCode,
        "sso set --client-id sandrift --client-secret-file %s %s".formatted(file, options).strip());
  }

  String run(int exitCode, String command) {
    return Sandrift.runHere(cluster.server(1).admin(), exitCode, command);
  }

  RunningLogin login(String user, String... options) throws IOException {
    return new RunningLogin(cluster.server(1).admin(), token(user), options);
  }

  Path token(String user) {
    return directory.resolve("tokens").resolve(user);
  }

  @Override
  public void close() throws IOException {
    try (cluster) {
      if (provider != null) {
        provider.destroyForcibly().onExit().join();
        System.out.println(
            "The provider's log:\n" + Files.readString(directory.resolve("provider.log")));
      }
    }
  }
}
