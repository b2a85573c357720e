package io.sandrift.deploy.images.format;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What a file's name, such as {@code guest.qcow2.xz}, says about its format. The first bytes alone
 * don't tell: those of a raw image are whatever a host has written to its disk.
 */
public final class FileEndings {

  private final Optional<Compression> compression;
  private final Optional<VirtualDisk> disk;

  public FileEndings(String fileName) {
    List<String> parts = List.of(fileName.toLowerCase(Locale.ROOT).split("\\.", -1));
    String last = parts.get(parts.size() - 1);
    compression =
        Arrays.stream(Compression.values()).filter(each -> endings(each).contains(last)).findAny();
    String inner = compression.isPresent() && parts.size() > 1 ? parts.get(parts.size() - 2) : last;
    disk =
        Arrays.stream(VirtualDisk.values()).filter(each -> endings(each).contains(inner)).findAny();
  }

  public Optional<Compression> compression() {
    return compression;
  }

  public Optional<VirtualDisk> disk() {
    return disk;
  }

  /** The disk format, if its files always begin with a header. A flat VMDK or fixed VHD doesn't. */
  public Optional<VirtualDisk> diskWithHeader() {
    return disk.filter(format -> format != VirtualDisk.VMDK && format != VirtualDisk.VHD);
  }

  private static List<String> endings(Compression compression) {
    return switch (compression) {
      case GZIP -> List.of("gz", "gzip");
      case ZSTD -> List.of("zst", "zstd");
      case XZ -> List.of("xz");
      case BZIP2 -> List.of("bz2", "bzip2");
      case LZ4 -> List.of("lz4");
    };
  }

  private static List<String> endings(VirtualDisk format) {
    return switch (format) {
      case QCOW2 -> List.of("qcow2", "qcow");
      case VMDK -> List.of("vmdk");
      case VHDX -> List.of("vhdx");
      case VDI -> List.of("vdi");
      case VHD -> List.of("vhd", "vpc");
    };
  }
}
