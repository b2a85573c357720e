package io.sandrift.server.admin.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.support.Redaction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes the ZIP file of a support bundle, in memory. For one thread. */
final class SupportBundle {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final ZipOutputStream zip = new ZipOutputStream(bytes, StandardCharsets.UTF_8);
  private final ObjectNode manifest = JsonNodeFactory.instance.objectNode();
  private final ArrayNode servers;
  private final ArrayNode missing;
  private final Set<String> asked = new HashSet<>();
  private final Redaction redaction;
  private final String name;

  SupportBundle(ServerId maker, Instant now, Redaction redaction) {
    this.redaction = redaction;
    this.name = "sandrift-support-" + STAMP.format(now);
    manifest.put("created", now.toString()).put("madeBy", maker.value());
    this.servers = manifest.putArray("servers");
    this.missing = manifest.putArray("missing");
  }

  /** The name of the file without its ending, and of the one directory in it. */
  String name() {
    return name;
  }

  void addServer(ServerId server, PeerQueries.Reply reply) {
    asked.add(server.value());
    JsonNode files = reply.view();
    if (files == null) {
      lacks("servers/" + server, reply.missing());
      return;
    }
    servers.add(server.value());
    for (var file : files.properties()) {
      if (file.getKey().matches("\\w[\\w.-]*")) {
        write("servers/" + server + "/" + file.getKey(), file.getValue().asText());
      }
    }
  }

  /** Adds an answer of the API, after the servers. Its alerts name the servers that are down. */
  void addStatus(String file, JsonNode view) {
    write(file, redaction.json(view).toPrettyString());
    for (JsonNode alert : view.path("alerts")) {
      String server = alert.path("server").asText();
      if (alert.path("name").asText().equals(AlertType.SERVER_DOWN.toString())
          && asked.add(server)) {
        lacks("servers/" + server, "it isn't running; its log is in that machine's journal");
      }
    }
  }

  void lacks(String part, String reason) {
    missing.addObject().put("part", part).put("reason", reason);
  }

  byte[] finish() throws IOException {
    write("manifest.json", redaction.json(manifest).toPrettyString());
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
