package io.sandrift.volume.cli.disk;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists, adds and drains the disks of one server through the admin API. */
public record ServerDisks(AdminClient client, String server) {
  public static final String DATA_DIRECTORY = "data-dir";

  /** By their names. Fails unless the server answers. */
  public Map<String, JsonNode> list() {
    Map<String, JsonNode> disks = new LinkedHashMap<>();
    for (JsonNode disk : client.get(DiskCalls.DISKS).path("disks")) {
      if (disk.path("server").asText().equals(server)
          && !disk.path("state").asText().equals("unknown")) {
        disks.put(disk.path("name").asText(), disk);
      }
    }
    if (disks.isEmpty()) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE, "server " + server + " doesn't answer; start it, then repeat");
    }
    return disks;
  }

  public Set<Path> mounts() {
    return list().values().stream()
        .map(disk -> Path.of(disk.path("path").asText()))
        .collect(Collectors.toSet());
  }

  public void add(List<Path> mounts, @Nullable String diskClass, boolean allowsPlain) {
    client.post(DiskCalls.DISKS, DiskCalls.addition(mounts, server, diskClass, allowsPlain));
  }

  /** Agrees that the data directory isn't encrypted, if it takes copies. */
  public void allowPlainDataDirectory() {
    if (DiskCalls.noteOf(list().get(DATA_DIRECTORY)).isPresent()) {
      client.post(
          DiskCalls.pathOf(server + ":" + DATA_DIRECTORY, "undrain"), DiskCalls.consent(true));
    }
  }

  /** Drains the data directory if the other disks stay under half full. Returns false if not. */
  public boolean drainDataDirectoryIfPossible() {
    long freeBytes = 0;
    for (JsonNode disk : list().values()) {
      boolean isInUse = disk.path("state").asText().equals("ok");
      if (!disk.path("name").asText().equals(DATA_DIRECTORY)) {
        freeBytes += isInUse ? disk.path("capacityBytes").asLong() / 2 : 0;
      } else if (!isInUse) {
        return true;
      }
      freeBytes -= disk.path("usedBytes").asLong();
    }
    if (freeBytes > 0) {
      client.post(
          DiskCalls.pathOf(server + ":" + DATA_DIRECTORY, "drain"),
          JsonNodeFactory.instance.objectNode());
    }
    return freeBytes > 0;
  }
}
