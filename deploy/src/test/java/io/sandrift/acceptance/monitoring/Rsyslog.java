package io.sandrift.acceptance.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.Ports;
import io.sandrift.load.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A real rsyslog on loopback, with its own configuration, and a certificate for 127.0.0.1. */
final class Rsyslog implements AutoCloseable {
  final int tcpPort = Ports.next();
  final int tlsPort = Ports.next();
  private final Path directory;
  private ReceiverProcess process;

  Rsyslog(Path directory) throws Exception {
    Program.RSYSLOG.require();

    this.directory = Files.createDirectories(directory);
    ReceiverProcess.makeCertificate(directory);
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

  Path certificate() {
    return directory.resolve("cert.pem");
  }

  void start() throws IOException {
    process =
        new ReceiverProcess(
            directory,
            "rsyslogd -n -iNONE -f " + directory.resolve("rsyslog.conf"),
            tcpPort,
            tlsPort);
  }

  /** Stops it as its service would. */
  void stop() {
    process.close();
  }

  /** The entries that it has stored. */
  List<JsonNode> entries() throws IOException {
    return ReceiverProcess.entriesIn(directory.resolve("audit.jsonl"));
  }

  @Override
  public void close() {
    stop();
  }
}
