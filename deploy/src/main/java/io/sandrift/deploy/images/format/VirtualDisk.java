package io.sandrift.deploy.images.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The virtual machine disk formats, such as qcow2 and VMDK, that qemu-img converts for a volume
 * import. It detects a file's format, and refuses images that depend on other files.
 *
 * <p>An image can name other files: a parent, extents, or a data file. qemu-img opens some of these
 * even to describe the image, and would copy any local file into the volume. So this class checks
 * the headers, before qemu-img sees the file.
 */
public enum VirtualDisk {
  QCOW2("qcow2", "qcow2"),
  VMDK("VMDK", "vmdk"),
  VHDX("VHDX", "vhdx"),
  VDI("VDI", "vdi"),
  VHD("VHD", "vpc");

  /** A fixed VHD is a raw image followed by a footer of this length. */
  public static final int VHD_FOOTER_BYTES = 512;

  private static final String VHD_COOKIE = "conectix";
  private static final int VHD_FIXED = 2;
  private static final int VHD_DIFFERENCING = 4;
  private static final long QCOW2_EXTERNAL_DATA_FILE = 1 << 2;
  private static final Pattern VMDK_IN_ONE_FILE =
      Pattern.compile("createType\\s*=\\s*\"(monolithicSparse|streamOptimized)\"");

  private final String title;
  private final String driver;

  VirtualDisk(String title, String driver) {
    this.title = title;
    this.driver = driver;
  }

  public static Optional<VirtualDisk> of(FirstBytes first) {
    if (first.hasHex(0, "514649fb") && first.bigEndian().getInt(4) != 1) {
      return Optional.of(QCOW2);
    } else if (first.hasText(0, "KDMV")) {
      return Optional.of(VMDK);
    } else if (first.hasText(0, "vhdxfile")) {
      return Optional.of(VHDX);
    } else if (first.hasHex(64, "7f10dabe")) {
      return Optional.of(VDI);
    }
    return first.hasText(0, VHD_COOKIE) ? Optional.of(VHD) : Optional.empty();
  }

  /** Whether the file ends with the footer of a fixed VHD that has the file's size. */
  public static boolean isFixedVhd(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      long size = channel.size();
      ByteBuffer last = ByteBuffer.allocate(VHD_FOOTER_BYTES);
      return size > VHD_FOOTER_BYTES
          && channel.read(last, size - VHD_FOOTER_BYTES) == VHD_FOOTER_BYTES
          && isFixedVhdFooter(last.flip(), size - VHD_FOOTER_BYTES);
    }
  }

  /** Whether these bytes are the footer of a fixed VHD with that many bytes before it. */
  public static boolean isFixedVhdFooter(ByteBuffer footer, long offset) {
    return footer.limit() == VHD_FOOTER_BYTES
        && footer.slice(0, 8).equals(StandardCharsets.US_ASCII.encode(VHD_COOKIE))
        && footer.getInt(60) == VHD_FIXED
        && footer.getLong(48) == offset;
  }

  /** Its name in qemu-img. */
  String driver() {
    return driver;
  }

  /**
   * @throws IOException unless the file holds the whole disk by itself
   */
  void requireSelfContained(FirstBytes first, long fileBytes) throws IOException {
    ByteBuffer big = first.bigEndian();
    ByteBuffer little = first.littleEndian();
    switch (this) {
      case QCOW2 -> {
        refuseIf(big.getLong(8) != 0, "has a backing file");
        refuseIf(
            big.getInt(4) >= 3 && (big.getLong(72) & QCOW2_EXTERNAL_DATA_FILE) != 0,
            "keeps its data in another file");
        if (big.getInt(32) != 0) {
          throw new IOException(
              "the qcow2 image is encrypted; decrypt it with 'qemu-img convert -O raw' first");
        }
      }
      case VMDK -> {
        // Without a capacity, qemu-img opens the extents that the descriptor names.
        refuseIf(little.getLong(12) == 0, "keeps its data in other files");
        String descriptor = first.textAt(512);
        refuseIf(descriptor.contains("parentFileNameHint"), "has a parent file");
        refuseIf(
            little.getLong(28) != 1 || !VMDK_IN_ONE_FILE.matcher(descriptor).find(),
            "is one of several files of a disk");
      }
      case VHD -> refuseIf(big.getInt(60) == VHD_DIFFERENCING, "has a parent file");
      case VDI -> {
        refuseIf(little.getInt(76) > 2, "has a parent file");
        // qemu-img would read the missing blocks as zeros.
        long blocks = Integer.toUnsignedLong(little.getInt(388));
        if (fileBytes < little.getInt(344) + blocks * little.getInt(376)) {
          throw new IOException("the VDI image is truncated");
        }
      }
      case VHDX -> {
        // qemu-img refuses one with a parent, and opens no other file.
      }
    }
  }

  private void refuseIf(boolean needsOthers, String how) throws IOException {
    if (needsOthers) {
      throw new IOException(
          "the %s image %s, and import reads no file but the one it is given; if you trust the image, make one file of it with %s"
              .formatted(
                  title,
                  how,
                  this == VHD || this == VDI
                      ? "its hypervisor's tools"
                      : "'qemu-img convert -O raw FILE disk.img'"));
    }
  }

  @Override
  public String toString() {
    return title;
  }
}
