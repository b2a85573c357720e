package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.monitoring.support.Redaction;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.monitoring.AlertList;
import io.sandrift.volume.support.BundleManifest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes the ZIP file of a support bundle, in memory. For one thread. */
final class SupportBundle {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The texts that one server adds to a bundle. */
  record ServerFiles(@JsonValue Map<String, String> byName) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    ServerFiles {}
  }

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final ZipOutputStream zip = new ZipOutputStream(bytes, StandardCharsets.UTF_8);
  private final List<String> servers = new ArrayList<>();
  private final List<BundleManifest.MissingPart> missing = new ArrayList<>();
  private final Set<String> asked = new HashSet<>();
  private final ServerId maker;
  private final Instant created;
  private final Redaction redaction;
  private final String name;

  SupportBundle(ServerId maker, Instant now, Redaction redaction) {
    this.redaction = redaction;
    this.name = "sandrift-support-" + STAMP.format(now);
    this.maker = maker;
    this.created = now;
  }

  /** The name of the file without its ending, and of the one directory in it. */
  String name() {
    return name;
  }

  void addServer(ServerId server, PeerQueries.Reply<ServerFiles> reply) {
    asked.add(server.value());
    ServerFiles files = reply.view();
    if (files == null) {
      lacks("servers/" + server, reply.missing());
      return;
    }
    servers.add(server.value());
    for (var file : files.byName().entrySet()) {
      if (file.getKey().matches("\\w[\\w.-]*")) {
        write("servers/" + server + "/" + file.getKey(), file.getValue());
      }
    }
  }

  /** Adds an answer of the API. */
  void addStatus(String file, JsonNode view) {
    write(file, redaction.json(view).toPrettyString());
  }

  /**
   * Notes the servers that weren't asked because they are down. Call it after adding the others.
   */
  void addDownServers(AlertList alerts) {
    for (String server : alerts.downServers()) {
      if (asked.add(server)) {
        lacks("servers/" + server, "it isn't running; its log is in that machine's journal");
      }
    }
  }

  void lacks(String part, String reason) {
    missing.add(new BundleManifest.MissingPart(part, reason));
  }

  byte[] finish() throws IOException {
    BundleManifest manifest = new BundleManifest(created, maker.value(), servers, missing);
    write("manifest.json", redaction.json(AnswerJson.write(manifest)).toPrettyString());
    zip.close();
    return bytes.toByteArray();
  }

  private void write(String file, String text) {
    try {
      zip.putNextEntry(new ZipEntry(name + "/" + file));
      zip.write(text.getBytes(StandardCharsets.UTF_8));
      zip.closeEntry();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
