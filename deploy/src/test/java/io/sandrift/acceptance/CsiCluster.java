package io.sandrift.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import java.io.IOException;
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

  CsiCluster(Path directory) throws Exception {
    this.directory = directory;
    servers = RunningCluster.start(1, Files.createDirectory(directory.resolve("servers")));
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
