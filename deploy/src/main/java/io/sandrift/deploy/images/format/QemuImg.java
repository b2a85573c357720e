package io.sandrift.deploy.images.format;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts a virtual machine's disk file to a raw image by running qemu-img. Another thread may
 * close it, which kills qemu-img.
 */
public final class QemuImg implements AutoCloseable {

  private static final Set<Integer> SUCCESS = Set.of(0);

  /** Of {@code check}: no errors, only leaked clusters, or a format that has no check. */
  private static final Set<Integer> CONSISTENT = Set.of(0, 3, 63);

  private final VirtualDisk format;
  private final String image;
  private volatile @Nullable Process running;

  private QemuImg(VirtualDisk format, String image) {
    this.format = format;
    this.image = image;
  }

  /**
   * @throws IOException if the image refers to other files
   */
  public static QemuImg of(Path file, VirtualDisk format) throws IOException {
    format.requireSelfContained(FirstBytes.of(file), Files.size(file));
    // With both drivers named, qemu-img guesses neither a format nor a protocol.
    ObjectNode options = JsonNodeFactory.instance.objectNode().put("driver", format.driver());
    options
        .putObject("file")
        .put("driver", Files.isRegularFile(file) ? "file" : "host_device")
        .put("filename", file.toAbsolutePath().toString());
    if (format == VirtualDisk.QCOW2 || format == VirtualDisk.VMDK) {
      options.putNull("backing");
    }
    if (format == VirtualDisk.VHD) {
      // By default, qemu-img takes the smaller size by cylinders, unless it knows the image's
      // maker.
      options.put("force_size_calc", "current_size");
    }
    return new QemuImg(format, "json:" + options);
  }

  /** The size of the guest's disk. */
  public long sizeBytes() throws IOException {
    return Json.MAPPER
        .readTree(run(SUCCESS, "info", "--output=json", image))
        .path("virtual-size")
        .asLong();
  }

  /** Writes the guest's disk to a sparse file. */
  public void convertTo(Path raw) throws IOException {
    // Check first, because convert silently reads the missing part of a truncated image as zeros.
    run(CONSISTENT, "check", "-q", image);
    run(SUCCESS, "convert", "-O", "raw", image, raw.toAbsolutePath().toString());
  }

  private byte[] run(Set<Integer> goodExitCodes, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("qemu-img"));
    command.addAll(List.of(arguments));
    Process process = start(command);
    running = process;
    ProgramErrors errors = new ProgramErrors(process);
    try (InputStream out = process.getInputStream()) {
      byte[] output = out.readAllBytes();
      if (!goodExitCodes.contains(errors.awaitExit())) {
        throw new IOException(
            "qemu-img can't convert the %s image: %s"
                .formatted(format, errors.text().replace(image, "FILE")));
      }
      return output;
    }
  }

  private Process start(List<String> command) throws IOException {
    try {
      return new ProcessBuilder(command).start();
    } catch (IOException e) {
      throw new IOException(
          "it is a %s image, and the program 'qemu-img' can't be run here; install it (Debian: qemu-utils), or convert the file elsewhere with 'qemu-img convert -f %s -O raw FILE disk.img'"
              .formatted(format, format.driver()),
          e);
    }
  }

  @Override
  public void close() {
    Process process = running;
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
