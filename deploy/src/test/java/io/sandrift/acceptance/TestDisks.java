package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/** Directories that stand for the disks of a server in a test. */
public final class TestDisks {
  private static final int MIB = 1 << 20;

  private TestDisks() {}

  /** Adds disks, and empties the data directory. */
  public static void add(RestartableNode server, String id, String... names) throws IOException {
    for (String name : names) {
      server.run("disk add --directory " + Files.createDirectories(server.disks().resolve(name)));
    }
    server.run("disk drain " + id + ":data-dir");
  }

  /** Takes a disk away, and leaves its empty mount point. */
  public static void unmount(RestartableNode server, String name) throws IOException {
    Files.move(server.disks().resolve(name), away(server, name));
    Files.createDirectory(server.disks().resolve(name));
  }

  /** Brings a disk back. Fails if anything was written below its mount point. */
  public static void mount(RestartableNode server, String name) throws IOException {
    Files.delete(server.disks().resolve(name));
    Files.move(away(server, name), server.disks().resolve(name));
  }

  public static Path away(RestartableNode server, String name) {
    return server.data.resolveSibling(server.data.getFileName() + "-" + name + "-away");
  }

  public static void copy(Path from, Path to) throws Exception {
    Tool.run(Duration.ofMinutes(1), "cp", "-a", from.toString(), to.toString()).expectSuccess();
  }

  /**
   * Waits until a disk has freed all that was moved off it.
   *
   * @param admin HOST:PORT of any server's admin API
   */
  public static void awaitEmpty(String admin, String id, String name) {
    await(id + ":" + name + " is empty")
        .atMost(Duration.ofMinutes(3))
        .until(() -> usedBytes(admin, id, name), bytes -> bytes == 0);
  }

  /** A disk whose server doesn't answer counts as full. */
  public static long usedBytes(RestartableNode server, String id, String name) throws IOException {
    return usedBytes(server.admin, id, name);
  }

  private static long usedBytes(String admin, String id, String name) throws IOException {
    for (JsonNode disk :
        Json.MAPPER.readTree(Sandrift.runHere(admin, 0, "disk list -o json")).path("disks")) {
      if (disk.path("server").asText().equals(id) && disk.path("name").asText().equals(name)) {
        boolean isKnown = !disk.path("state").asText().equals("unknown");
        return isKnown ? disk.path("usedBytes").asLong() : Long.MAX_VALUE;
      }
    }
    throw new AssertionError("no disk " + id + ":" + name);
  }

  /**
   * Creates volumes v0, v1 and so on, and fills each with fives, until a write finds no space.
   *
   * @return the bytes that were written before that
   */
  public static long fill(RestartableNode server, String options) throws IOException {
    byte[] fives = new byte[MIB];
    Arrays.fill(fives, (byte) 5);
    long written = 0;
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      for (int number = 0; ; number++) {
        server.run("volume create v" + number + " --size 16MiB " + options);
        try (BlockDevice device = initiator.open(DeviceUrl.parse(server.url("v" + number)))) {
          for (long offset = 0; offset < device.sizeBytes(); offset += MIB) {
            device.write(offset, ByteBuffer.wrap(fives));
            written += MIB;
          }
        } catch (IOException e) {
          assertThat(e).hasMessageContaining("no space left");
          return written;
        }
      }
    }
  }

  public static VerifiedLoad load(RestartableNode server, String volume, long bytes)
      throws IOException {
    Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
    return VerifiedLoad.mixed(
        initiator, initiator.open(DeviceUrl.parse(server.url(volume))), bytes);
  }
}
