package io.sandrift.deploy.local;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.node.setup.DiskOwner;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Identifies the server whose data are stored on this machine. */
public record ServerData(String name, String dataId) {

  /** Changes nothing. Returns empty if no server has stored anything here. */
  public static Optional<ServerData> find(NodeSettings settings)
      throws IOException, SetupException {
    Path file = directory(settings).resolve("server.json");
    if (Files.notExists(file)) {
      // After the loss of the system disk, the labels of the other disks still name the server.
      return DiskOwner.find(settings)
          .map(owner -> new ServerData(owner.server().value(), owner.dataId().toString()));
    }
    JsonNode identity = Json.MAPPER.readTree(Files.readAllBytes(file));
    if (!identity.hasNonNull("id") || !identity.hasNonNull("dataId")) {
      throw new SetupException(file + " is damaged; restore it from a backup");
    }
    return Optional.of(
        new ServerData(identity.get("id").asText(), identity.get("dataId").asText()));
  }

  public static Path directory(NodeSettings settings) {
    return Path.of(settings.get(ServerSettings.DATA_DIR)).toAbsolutePath().normalize();
  }
}
