package io.sandrift.volume.cli.disk;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.disks.DiskUndrainRequest;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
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

  /** The list of disks without those of other servers. Fails unless the server answers. */
  public Answer<DisksView> answer() {
    Answer<DisksView> all = DiskCalls.list(client);
    ObjectNode own = JsonNodeFactory.instance.objectNode();
    ArrayNode received = own.putArray("disks");
    for (Answer<DiskView> each : all.elements("disks", DiskView.class)) {
      if (each.value().server().equals(server)
          && !each.value().state().is(DiskView.State.UNKNOWN)) {
        received.add(each.json());
      }
    }
    if (received.isEmpty()) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE, "server " + server + " doesn't answer; start it, then repeat");
    }
    return Answer.of(own, DisksView.class);
  }

  /** By their names. Fails unless the server answers. */
  public Map<String, DiskView> list() {
    Map<String, DiskView> disks = new LinkedHashMap<>();
    answer().value().disks().forEach(disk -> disks.put(disk.name(), disk));
    return disks;
  }

  public Set<Path> mounts() {
    return list().values().stream().map(disk -> Path.of(disk.path())).collect(Collectors.toSet());
  }

  public void add(List<Path> mounts, @Nullable String diskClass, boolean allowsPlain) {
    client.post(
        DiskCalls.DISKS,
        DiskCalls.addition(mounts, server, diskClass, allowsPlain, /* areDirectories= */ false));
  }

  /** Agrees that the data directory isn't encrypted, if it takes copies. */
  public void allowPlainDataDirectory() {
    if (DiskCalls.noteOf(list().get(DATA_DIRECTORY)).isPresent()) {
      client.post(
          DiskCalls.pathOf(server + ":" + DATA_DIRECTORY, "undrain"),
          new DiskUndrainRequest(/* allowPlain= */ true));
    }
  }

  /** Drains the data directory if the other disks stay under half full. Returns false if not. */
  public boolean drainDataDirectoryIfPossible() {
    long freeBytes = 0;
    for (DiskView disk : list().values()) {
      boolean isInUse = disk.state().is(DiskView.State.OK);
      if (!disk.name().equals(DATA_DIRECTORY)) {
        freeBytes += isInUse ? disk.capacityBytes() / 2 : 0;
      } else if (!isInUse) {
        return true;
      }
      freeBytes -= disk.usedBytes();
    }
    if (freeBytes > 0) {
      client.post(DiskCalls.pathOf(server + ":" + DATA_DIRECTORY, "drain"), ApiRequest.empty());
    }
    return freeBytes > 0;
  }
}
