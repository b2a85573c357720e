package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.Ports;
import io.sandrift.load.Program;
import io.sandrift.server.monitoring.audit.AuditJson;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real rsyslog on loopback, with its own configuration, and a certificate for 127.0.0.1. */
final class Rsyslog implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  final int tcpPort = Ports.next();
  final int tlsPort = Ports.next();
  private final Path directory;
  private Process process;

  Rsyslog(Path directory) throws Exception {
    Program.RSYSLOG.require();
    Program.OPENSSL.require();
    this.directory = Files.createDirectories(directory);
    Process openssl =
        launch(
            "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=logs"
                + " -addext subjectAltName=IP:127.0.0.1");
    assertThat(openssl.waitFor()).isZero();
    Files.writeString(
        directory.resolve("rsyslog.conf"),
        """
        global(workDirectory="DIR" maxMessageSize="128k"
               defaultNetstreamDriverCAFile="DIR/cert.pem"
               defaultNetstreamDriverCertFile="DIR/cert.pem"
               defaultNetstreamDriverKeyFile="DIR/key.pem")
        module(load="imtcp")
        template(name="entry" type="string" string="%msg%\\n")
        ruleset(name="sandrift") {
          if $app-name == "sandrift" and $syslogfacility == 13 then
            action(type="omfile" file="DIR/audit.jsonl" template="entry" sync="on")
        }
        input(type="imtcp" address="127.0.0.1" port="TCP" ruleset="sandrift")
        input(type="imtcp" address="127.0.0.1" port="TLS" ruleset="sandrift"
              streamDriver.name="ossl" streamDriver.mode="1" streamDriver.authMode="anon")
        action(type="omfile" file="DIR/own.log")
        """
            .replace("TCP", Integer.toString(tcpPort))
            .replace("TLS", Integer.toString(tlsPort))
            .replace("DIR", directory.toString()));
    start();
  }

  private Process launch(String command) throws IOException {
    return new ProcessBuilder(command.split(" "))
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("output").toFile()))
        .start();
  }

  Path certificate() {
    return directory.resolve("cert.pem");
  }

  void start() throws IOException {
    process = launch("rsyslogd -n -iNONE -f " + directory.resolve("rsyslog.conf"));
    for (int port : List.of(tcpPort, tlsPort)) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .failFast(
              () ->
                  assertThat(process.isAlive())
                      .as(Files.readString(directory.resolve("output")))
                      .isTrue())
          .untilAsserted(() -> new Socket("127.0.0.1", port).close());
    }
  }

  /** Stops it as its service would. */
  void stop() {
    process.destroy();
    process.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** The entries that it has stored. */
  List<JsonNode> entries() throws IOException {
    Path file = directory.resolve("audit.jsonl");
    return Files.exists(file)
        ? Files.readAllLines(file).stream().map(AuditJson::parse).toList()
        : List.of();
  }

  @Override
  public void close() {
    stop();
  }
}
