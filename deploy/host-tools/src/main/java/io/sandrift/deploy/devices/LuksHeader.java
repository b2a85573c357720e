package io.sandrift.deploy.devices;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.deploy.linux.Host;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and changes the key slots of one LUKS2 device, with cryptsetup. The device may be in use.
 * Keys are passed as files, so that none appears in a command line or an error message.
 */
record LuksHeader(DiskPrograms tools, String device) {
  private static final int WRONG_KEY = 2;

  /** On a hard disk, cryptsetup overwrites a removed slot many times. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /**
   * @param salt identifies the slot, whose number may be used again after its removal
   */
  record Slot(String number, String salt) {}

  /** Finds the device beneath a disk's mapping. Returns empty if the disk isn't unlocked. */
  static Optional<LuksHeader> of(DiskPrograms tools, FormattedDisk disk) throws IOException {
    Host.Result status = tools.attempt(TIMEOUT, List.of("cryptsetup", "status", disk.mapping()));
    Matcher device = Pattern.compile("(?m)^\\s*device:\\s+(/\\S+)$").matcher(status.output());
    if (status.exitCode() != 0 || !device.find()) {
      return Optional.empty();
    }
    if (!tools.run("cryptsetup", "luksUUID", device.group(1)).strip().equals(disk.uuid())) {
      throw new IOException(device.group(1) + " has the LUKS header of another disk");
    }
    return Optional.of(new LuksHeader(tools, device.group(1)));
  }

  List<Slot> slots() throws IOException {
    JsonNode metadata =
        Json.MAPPER.readTree(tools.run("cryptsetup", "luksDump", "--dump-json-metadata", device));
    // cryptsetup tries such a token first, and would then seem to accept any key.
    if (metadata.path("tokens").findValuesAsText("type").contains("luks2-keyring")) {
      throw new IOException(
          "%s has a keyring token, with which no key can be verified; remove it with 'cryptsetup token remove'"
              .formatted(device));
    }
    List<Slot> slots = new ArrayList<>();
    for (Map.Entry<String, JsonNode> each : metadata.path("keyslots").properties()) {
      if (each.getValue().path("type").asText().equals("luks2")) {
        slots.add(new Slot(each.getKey(), each.getValue().at("/kdf/salt").asText()));
      }
    }
    return slots;
  }

  /** Whether a key unlocks the device in the way that the boot tries it. */
  boolean accepts(Path key) throws IOException {
    return test("--key-file=" + key);
  }

  boolean accepts(Path key, Slot slot) throws IOException {
    return test("--key-file=" + key, "--key-slot=" + slot.number());
  }

  /** Any other failure than a wrong key is an error, because it leaves the answer unknown. */
  private boolean test(String... options) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("cryptsetup", "open", "--test-passphrase", "--disable-external-tokens"));
    command.addAll(List.of(options));
    command.add(device);
    Host.Result result = tools.attempt(TIMEOUT, command);
    if (result.exitCode() != 0 && result.exitCode() != WRONG_KEY) {
      throw DiskPrograms.failure(command, result);
    }
    return result.exitCode() == 0;
  }

  void add(Path key, Path acceptedKey) throws IOException {
    // The key is random, so it needs no slow derivation.
    tools.run(
        "cryptsetup",
        "luksAddKey",
        "--batch-mode",
        "--pbkdf=pbkdf2",
        "--pbkdf-force-iterations=1000",
        "--key-file=" + acceptedKey,
        device,
        key.toString());
  }

  /** cryptsetup refuses unless the remaining key opens another slot. */
  void remove(Slot slot, Path remainingKey) throws IOException {
    tools.run(
        TIMEOUT,
        List.of("cryptsetup", "luksKillSlot", "--key-file=" + remainingKey, device, slot.number()));
  }

  /** Makes the header durable. A killed cryptsetup may have left it in the drive's cache. */
  void flush() throws IOException {
    tools.run("sync", device);
  }
}
