package io.sandrift.acceptance.platforms;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.deploy.csi.wire.ChapKey;
import io.sandrift.deploy.csi.wire.PublishContext;
import io.sandrift.deploy.linux.Login;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A server, and a controller in a process of its own, with a token that is bound to {@code k8s-}.
 */
final class CsiCluster implements AutoCloseable {

  static final String KEY = "0123456789abcdef0123456789abcdef";

  final RunningCluster servers;
  final CsiClient controller;
  private final Path directory;
  private Process process;

  CsiCluster(Path directory, String... settings) throws Exception {
    this.directory = directory;
    servers =
        RunningCluster.start(1, Files.createDirectory(directory.resolve("servers")), settings);
    secret(
        "token",
        Json.MAPPER
            .readTree(
                servers.sandrift(
                    "user",
                    "create",
                    "k8s",
                    "--role",
                    "admin",
                    "--prefix",
                    "k8s-",
                    "--quota",
                    "100GiB",
                    "-o",
                    "json"))
            .path("token")
            .asText());
    secret("key", KEY);
    process = launch();
    controller = new CsiClient(directory.resolve("controller.sock"));
  }

  void killAndRestart() throws Exception {
    process.destroyForcibly().waitFor();
    process = launch();
  }

  /** Attaches a volume, writes to it, and detaches it. */
  void write(String volume, long offset, int bytes) throws IOException {
    ByteBuffer data = ByteBuffer.wrap("x".repeat(bytes).getBytes(StandardCharsets.US_ASCII));
    whileAttached(volume, disk -> disk.write(offset, data));
  }

  /** Attaches a volume, reads its first bytes, and detaches it. */
  String read(String volume, int bytes) throws IOException {
    ByteBuffer data = ByteBuffer.allocate(bytes);
    whileAttached(volume, disk -> disk.read(0, data));
    return new String(data.array(), StandardCharsets.US_ASCII);
  }

  private interface DiskUse {
    void apply(BlockDevice disk) throws IOException;
  }

  private void whileAttached(String volume, DiskUse use) throws IOException {
    Login login =
        PublishContext.login(
            controller.attach(volume, "writer", CsiClient.block(CsiClient.WRITER)));
    String user = login.chapUser() + "%" + new ChapKey(KEY).secret(volume, "writer");
    try (Initiator initiator =
            new Initiator(
                InitiatorOptions.DEFAULT.withInitiatorName(new IscsiName(login.initiator())));
        BlockDevice disk =
            initiator.open(
                DeviceUrl.parse(
                    "iscsi://"
                        + user
                        + "@"
                        + login.portals().get(0)
                        + "/"
                        + login.target()
                        + "/0"))) {
      use.apply(disk);
    }
    controller.detach(volume, "writer");
  }

  JsonNode get(String path) throws Exception {
    return Json.MAPPER.readTree(servers.get(servers.server(1), path));
  }

  @Override
  public void close() throws IOException {
    controller.close();
    process.destroyForcibly();
    servers.close();
  }

  /** Nothing listens at the first address, so the second must be tried. */
  private Process launch() throws IOException {
    return new ProcessBuilder(
            Sandrift.command(
                "csi",
                "controller",
                "--socket",
                directory + "/controller.sock",
                "--admin",
                "127.0.0.1:1," + servers.server(1).admin(),
                "--token-file",
                directory + "/token",
                "--chap-key-file",
                directory + "/key"))
        .redirectErrorStream(true)
        .redirectOutput(
            ProcessBuilder.Redirect.appendTo(directory.resolve("controller.log").toFile()))
        .start();
  }

  private void secret(String name, String text) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(directory.resolve(name), text),
        PosixFilePermissions.fromString("rw-------"));
  }
}
