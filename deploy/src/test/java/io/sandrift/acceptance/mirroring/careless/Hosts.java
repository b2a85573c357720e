package io.sandrift.acceptance.mirroring.careless;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.iscsi.text.IscsiName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * The iSCSI side of the search. Each write puts a new number, its stamp, into a volume's first
 * block, so the stamp tells which data a volume or a snapshot has. Reads and writes use a pass, and
 * so leave the access lists as the administrator made them.
 */
final class Hosts {
  /** The initiator that rules allow. */
  static final String APPLICATION = "iqn.2026-11.org.example:application";

  /** The initiator that no rule allows. It has no secret. */
  static final String OUTSIDER = "iqn.2026-11.org.example:outsider";

  static final String CHAP_USER = "hosts";

  private static final String CHAP_SECRET = "only-for-this-test";
  private static final int BLOCK_BYTES = 4096;
  private static final int MIB = 1 << 20;
  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(5);

  private interface Work {
    void on(BlockDevice device) throws IOException;
  }

  private final Path secretFile;
  private int lastStamp;

  Hosts(Path directory) throws IOException {
    secretFile = Files.writeString(directory.resolve("chap-secret"), CHAP_SECRET + "\n");
    Files.setPosixFilePermissions(secretFile, PosixFilePermissions.fromString("rw-------"));
  }

  /** Holds the secret of {@link #CHAP_USER}. */
  Path secretFile() {
    return secretFile;
  }

  int lastStamp() {
    return lastStamp;
  }

  /** Returns 0 for a volume that was never written, and nothing for one that can't be read. */
  Optional<Integer> read(ListedVolume volume) throws Exception {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    return withPass(volume, device -> device.read(0, block.clear()))
        ? Optional.of(block.getInt(0))
        : Optional.empty();
  }

  /** Overwrites the whole volume, so that older recovery points take space. */
  boolean write(ListedVolume volume) throws Exception {
    int stamp = ++lastStamp;
    return withPass(
        volume,
        device -> {
          for (long offset = device.sizeBytes() - MIB; offset >= 0; offset -= MIB) {
            device.write(offset, noise(stamp).putInt(0, stamp));
          }
          device.flush();
        });
  }

  /** Writes until the site has no free space, and then frees so much again. */
  void fill(ListedVolume volume, int freeMib) throws Exception {
    withPass(
        volume,
        device -> {
          long end = 0;
          try {
            for (; end < device.sizeBytes(); end += MIB) {
              device.write(end, noise(0));
            }
          } catch (IOException full) {
            long freed = Math.min(end, (long) freeMib * MIB);
            if (freed > 0) {
              device.unmap(end - freed, freed);
            }
          }
        });
  }

  private static ByteBuffer noise(int seed) {
    byte[] bytes = new byte[MIB];
    new Random(seed).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  boolean admitsOutsider(ListedVolume volume) {
    return inSession(volume, as(OUTSIDER), device -> {});
  }

  boolean admitsApplication(ListedVolume volume) {
    return inSession(volume, as(APPLICATION), device -> {})
        || inSession(volume, as(APPLICATION, CHAP_USER, CHAP_SECRET), device -> {});
  }

  /** A new volume's target may appear a moment after the volume, so only the login is repeated. */
  private static boolean withPass(ListedVolume volume, Work work) throws Exception {
    if (!volume.isOpen()) {
      return false;
    }
    Optional<InitiatorOptions> pass =
        volume
            .site()
            .call("POST", "volumes/" + volume.name() + "/access/pass", Map.of())
            .map(
                json ->
                    as(
                        json.path("initiator").asText(),
                        json.path("user").asText(),
                        json.path("secret").asText()));
    if (pass.isEmpty()) {
      return false;
    }
    boolean[] hasLoggedIn = {false};
    boolean[] isDone = {false};
    Work noted =
        device -> {
          hasLoggedIn[0] = true;
          work.on(device);
          isDone[0] = true;
        };
    Deadline.isMet(LOGIN_TIMEOUT, () -> inSession(volume, pass.get(), noted) || hasLoggedIn[0]);
    return isDone[0];
  }

  private static InitiatorOptions as(String initiator) {
    return InitiatorOptions.DEFAULT.withInitiatorName(new IscsiName(initiator));
  }

  private static InitiatorOptions as(String initiator, String user, String secret) {
    return as(initiator).withChap(new ChapCredentials(user, ChapSecret.of(secret)), null);
  }

  private static boolean inSession(ListedVolume volume, InitiatorOptions options, Work work) {
    String url = "iscsi://" + volume.site().portal() + "/" + volume.target() + "/0";
    try (Initiator initiator = new Initiator(options);
        BlockDevice device = initiator.open(DeviceUrl.parse(url))) {
      work.on(device);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }
}
