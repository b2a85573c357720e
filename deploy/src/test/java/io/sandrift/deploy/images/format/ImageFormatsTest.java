package io.sandrift.deploy.images.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sandrift.load.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files are made by the programs that users make them with. */
@Tag("S12")
@Timeout(120)
@Tag("long")
class ImageFormatsTest {

  private static final int SIZE = 4 << 20;

  private final byte[] guest = new byte[SIZE];

  @TempDir Path files;

  @BeforeEach
  void writeTheGuestsDisk() throws IOException {
    new Random(5).nextBytes(guest);
    Files.write(files.resolve("guest.raw"), guest);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "qcow2",
        "qcow2 -c",
        "qcow2 -o compat=0.10",
        "vmdk",
        "vmdk -o subformat=streamOptimized",
        "vhdx",
        "vdi",
        "vpc"
      })
  void aVirtualDiskBecomesTheGuestsDisk(String format) throws Exception {
    run("qemu-img convert -f raw -O " + format + " guest.raw disk");
    assertThat(Arrays.mismatch(Arrays.copyOf(converted("disk"), SIZE), guest)).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "qcow2",
        "vmdk",
        "vmdk -o subformat=streamOptimized",
        "vhdx -o block_size=1M",
        "vdi",
        "vpc"
      })
  void aTruncatedVirtualDiskIsRefused(String format) throws Exception {
    run("qemu-img convert -f raw -O " + format + " guest.raw disk");
    run("truncate -s -1500000 disk");
    assertThatIOException().isThrownBy(() -> converted("disk"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"qcow2", "qcow2 -c", "qcow2 -c -o compat=0.10"})
  void aCloudImageIsKnownWithoutItsName(String format) throws Exception {
    Arrays.fill(guest, SIZE / 2, SIZE, (byte) 1);
    Files.write(files.resolve("guest.raw"), guest);
    run("qemu-img convert -f raw -O " + format + " guest.raw cloud.img");
    assertThat(Qcow2File.isCertain(files.resolve("cloud.img"))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"+512", "8M", "8000K"})
  void aDiskThatHoldsAQcow2ImageIsNotTakenForOne(String size) throws Exception {
    run("qemu-img convert -f raw -O qcow2 guest.raw disk.img");
    run("truncate -s " + size + " disk.img");
    assertThat(Qcow2File.isCertain(files.resolve("disk.img"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-f qcow2 -b guest.raw -F raw disk | disk | has a backing file",
        "-f qcow2 -o data_file=data disk 4M | disk | keeps its data in another file",
        "-f vmdk -b parent -F vmdk disk | disk | has a parent file",
        "-f vmdk -o subformat=twoGbMaxExtentSparse disk.vmdk 4M | disk-s001.vmdk | one of several"
      })
  void anImageThatNeedsAnotherFileIsRefused(String creation, String file, String why)
      throws Exception {
    run("qemu-img create -f vmdk parent 4M");
    run("qemu-img create " + creation);
    assertThatIOException().isThrownBy(() -> converted(file)).withMessageContaining(why);
  }

  @Test
  void aVhdHasTheSizeInItsFooterWhoeverMadeIt() throws Exception {
    run("qemu-img convert -f raw -O vpc -o force_size guest.raw disk");
    byte[] image = Files.readAllBytes(files.resolve("disk"));
    ByteBuffer footer = ByteBuffer.wrap(image, 0, 512).slice();
    footer.put(28, "vbox".getBytes(StandardCharsets.US_ASCII));
    footer
        .putShort(56, (short) (SIZE / 512 / 17 / 4))
        .put(58, (byte) 4)
        .put(59, (byte) 17)
        .putInt(64, 0);
    footer.putInt(64, ~IntStream.range(0, 512).map(at -> image[at] & 0xff).sum());
    System.arraycopy(image, 0, image, image.length - 512, 512);
    Files.write(files.resolve("disk"), image);

    assertThat(Arrays.mismatch(converted("disk"), guest)).isEqualTo(-1);
  }

  @Test
  void aSparseVmdkWithoutCapacityIsRefused() throws Exception {
    run("qemu-img create -f vmdk disk 4M");
    patch("disk", 12, new byte[8]);
    assertThatIOException()
        .isThrownBy(() -> converted("disk"))
        .withMessageContaining("other files");
  }

  /** qemu-img would take it for a whole disk. */
  @Test
  void aDifferencingVhdIsRefused() throws Exception {
    run("qemu-img create -f vpc disk 4M");
    patch("disk", 63, new byte[] {4});
    assertThatIOException().isThrownBy(() -> converted("disk")).withMessageContaining("parent");
  }

  @Test
  void aFixedVhdIsKnownByItsEnd() throws Exception {
    run("qemu-img convert -f raw -O vpc -o subformat=fixed guest.raw disk");
    assertThat(VirtualDisk.isFixedVhd(files.resolve("disk"))).isTrue();
    assertThat(VirtualDisk.isFixedVhd(files.resolve("guest.raw"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tar cf file guest.raw | tar -xf",
        "qemu-img create -f vmdk -o subformat=monolithicFlat file 4M | -flat.vmdk",
        "qemu-img create -f qed file 4M | QED",
        "qemu-img create -f qcow file 4M | qcow 1"
      })
  void otherFormatsAreNamedWithWhatToDo(String creation, String advice) throws Exception {
    run(creation);
    assertThat(UnsupportedFormats.describe(first("file")).orElseThrow()).contains(advice);
  }

  @ParameterizedTest
  @CsvSource({"gzip -1, gz", "zstd -q --long=28, zst", "xz -0, xz"})
  void compressedFilesThatWereJoinedAreUnpackedToTheirEnd(String packer, String suffix)
      throws Exception {
    run(packer + " guest.raw");
    byte[] once = Files.readAllBytes(files.resolve("guest.raw." + suffix));
    byte[] twice = ByteBuffer.allocate(2 * once.length).put(once).put(once).array();
    byte[] unpacked = unpacked(Files.write(files.resolve("twice"), twice));
    assertThat(Arrays.mismatch(unpacked, SIZE, unpacked.length, guest, 0, SIZE)).isEqualTo(-1);
  }

  @ParameterizedTest
  @CsvSource({"gzip -1, gz", "zstd -q, zst", "xz -0, xz"})
  void aTruncatedCompressedFileFailsInsteadOfEnding(String packer, String suffix) throws Exception {
    run(packer + " guest.raw");
    run("truncate -s -3 guest.raw." + suffix);
    assertThatIOException()
        .isThrownBy(() -> unpacked(files.resolve("guest.raw." + suffix)))
        .withMessageContaining("can't unpack it");
  }

  @ParameterizedTest
  @ValueSource(ints = {512, 4096})
  void aGptTellsTheSectorSize(int sectorBytes) throws IOException {
    assertThat(SectorSize.ofRawImage(first("guest.raw"))).isEmpty();
    patch("guest.raw", 510, new byte[] {0x55, (byte) 0xaa});
    patch("guest.raw", sectorBytes, "EFI PART".getBytes(StandardCharsets.US_ASCII));
    assertThat(SectorSize.ofRawImage(first("guest.raw"))).hasValue(sectorBytes);
    assertThat(SectorSize.ofGuestDisk(first("guest.raw"))).hasValue(sectorBytes);
  }

  private FirstBytes first(String name) throws IOException {
    return FirstBytes.of(files.resolve(name));
  }

  private byte[] converted(String name) throws IOException {
    try (QemuImg image =
        QemuImg.of(files.resolve(name), VirtualDisk.of(first(name)).orElseThrow())) {
      image.convertTo(files.resolve("converted"));
      assertThat(files.resolve("converted")).hasSize(image.sizeBytes());
    }
    return Files.readAllBytes(files.resolve("converted"));
  }

  private static byte[] unpacked(Path file) throws IOException {
    Compression compression = Compression.of(FirstBytes.of(file)).orElseThrow();
    try (InputStream in = compression.unpack(Files.newInputStream(file))) {
      return in.readAllBytes();
    }
  }

  private void patch(String name, int offset, byte[] bytes) throws IOException {
    Path file = files.resolve(name);
    Files.write(file, ByteBuffer.wrap(Files.readAllBytes(file)).put(offset, bytes).array());
  }

  private void run(String command) throws Exception {
    switch (command.split(" ")[0]) {
      case "qemu-img" -> Program.QEMU_IMG.require();
      case "xz" -> Program.XZ.require();
      case "zstd" -> Program.ZSTD.require();
      default -> {}
    }
    Process process =
        new ProcessBuilder(command.split(" "))
            .directory(files.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }
}
