package io.sandrift.acceptance.upgrade;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The data that release 0.1 stored: the data directory of a one-server demo, as {@code
 * released/<commit>.zip} among the tests' resources. The later releases have larger archives: see
 * {@link Release}.
 */
final class ReleasedData {

  static final String SECRET = "kept-over-versions";
  static final String CHAP_USER = "keeper";
  static final String ALLOWED = "iqn.2026-11.com.example:allowed";

  private static final int BLOCK = 4096;
  private static final int MEBIBYTE = 1 << 20;

  /** A volume, and the stride at which its 4 KiB blocks were written, up to its end. */
  private record Written(String volume, int sizeBytes, int every) {}

  private static final List<Written> WRITTEN =
      List.of(new Written("striped", 32 * MEBIBYTE, 5), new Written("large-blocks", 8 << 20, 3));

  /** A part of the first volume that was unmapped after it had been written. */
  private static final int UNMAPPED_FROM = 9 * MEBIBYTE;

  private static final int UNMAPPED_TO = 12 * MEBIBYTE;

  private ReleasedData() {}

  /** Unpacks a version's directory, with holes where there were holes. */
  static void unpack(String commit, Path directory) throws IOException {
    String name = "/released/" + commit + ".zip";
    try (ZipInputStream zip = new ZipInputStream(ReleasedData.class.getResourceAsStream(name))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.createDirectories(path.getParent());
          copySparsely(zip, path);
          if (path.getFileName().toString().endsWith("password")) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
          }
        }
      }
    }
  }

  private static void copySparsely(ZipInputStream zip, Path path) throws IOException {
    byte[] zeros = new byte[BLOCK];
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      for (byte[] part = zip.readNBytes(BLOCK); part.length > 0; part = zip.readNBytes(BLOCK)) {
        if (Arrays.equals(part, zeros)) {
          file.seek(file.getFilePointer() + part.length);
        } else {
          file.write(part);
        }
      }
      file.setLength(Math.max(file.length(), file.getFilePointer()));
    }
  }

  /**
   * Lists the blocks that don't hold the written data, or that hold data where there should be
   * none.
   */
  static List<String> differences(String portal) throws Exception {
    List<String> differences = new ArrayList<>();
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      for (Written written : WRITTEN) {
        try (BlockDevice device = open(initiator, portal, written.volume())) {
          ByteBuffer all = ByteBuffer.allocate(written.sizeBytes());
          device.read(0, all);
          for (int block = 0; block < written.sizeBytes() / BLOCK; block++) {
            ByteBuffer seen = all.slice(block * BLOCK, BLOCK);
            if (!seen.equals(isWritten(written, block) ? text(written, block) : zeros())) {
              differences.add(written.volume() + " at block " + block);
            }
          }
        }
      }
    }
    return differences;
  }

  private static boolean isWritten(Written written, int block) {
    long offset = (long) block * BLOCK;
    boolean isUnmapped =
        written.equals(WRITTEN.get(0)) && offset >= UNMAPPED_FROM && offset < UNMAPPED_TO;
    return block % written.every() == 0 && !isUnmapped;
  }

  private static ByteBuffer text(Written written, int block) {
    byte[] name = (written.volume() + " " + block + " ").getBytes(StandardCharsets.US_ASCII);
    ByteBuffer text = ByteBuffer.allocate(BLOCK);
    while (text.hasRemaining()) {
      text.put(name, 0, Math.min(name.length, text.remaining()));
    }
    return text.flip();
  }

  private static ByteBuffer zeros() {
    return ByteBuffer.allocate(BLOCK);
  }

  private static BlockDevice open(Initiator initiator, String portal, String volume)
      throws Exception {
    return initiator.open(
        DeviceUrl.parse("iscsi://" + portal + "/iqn.2026-11.io.sandrift:" + volume + "/0"));
  }
}
