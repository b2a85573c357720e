package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.Program;
import io.sandrift.server.monitoring.audit.AuditJson;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A program that listens on loopback for the audit log. It prints to a file in its directory. */
final class ReceiverProcess implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Process process;

  /** Starts the command, whose words have single spaces between them, and waits for its ports. */
  ReceiverProcess(Path directory, String command, int... ports) throws IOException {
    Path output = directory.resolve("output");
    process =
        new ProcessBuilder(command.split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
            .start();
    try {
      for (int port : ports) {
        await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .failFast(() -> assertThat(process.isAlive()).as(Files.readString(output)).isTrue())
            .untilAsserted(() -> new Socket("127.0.0.1", port).close());
      }
    } catch (RuntimeException e) {
      process.destroyForcibly();
      throw e;
    }
  }

  /** Writes cert.pem and key.pem, for 127.0.0.1. */
  static void makeCertificate(Path directory) throws IOException, InterruptedException {
    Program.OPENSSL.require();
    String command =
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=logs"
            + " -addext subjectAltName=IP:127.0.0.1";
    Process openssl =
        new ProcessBuilder(command.split(" "))
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertThat(openssl.waitFor()).isZero();
  }

  /** The entries that a receiver has written to a file, one on each line. */
  static List<JsonNode> entriesIn(Path file) throws IOException {
    return Files.exists(file)
        ? Files.readAllLines(file).stream().map(AuditJson::parse).toList()
        : List.of();
  }

  /** Stops it as its service would. */
  @Override
  public void close() {
    process.destroy();
    process.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
