package io.sandrift.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Imports of files that aren't plain images, imports that are cut off, and damage. */
@Tag("S11")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class ImportIT {

  private static final int MIB = 1 << 20;
  private static final int SIZE = 4 * MIB;
  private static final Duration DEADLINE = Duration.ofSeconds(90);
  private static final byte[] GUEST = random(1);

  @TempDir static Path files;
  private static RunningCluster cluster;
  private static Initiator host;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(1, files.resolve("data"));
    host =
        new Initiator(
            InitiatorOptions.DEFAULT.withInitiatorName(
                new IscsiName("iqn.2026-11.com.example:host")));
    Files.write(files.resolve("guest"), GUEST);
    Files.createDirectory(files.resolve("work"));
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
      host.close();
    }
  }

  @Test
  void aCompressedVirtualDiskIsUnpackedAndConverted() throws Exception {
    gzip(Files.readAllBytes(virtualDisk("qcow2")), "qcow2.gz");
    create("converted");
    succeed("volume import converted --from ./qcow2.gz --work-dir ./work --verify");
    assertHolds("converted", GUEST);
    assertThat(files.resolve("work")).isEmptyDirectory();
  }

  @Test
  void aFixedVhdLosesItsFooterAlsoWhenCompressed() throws Exception {
    Path vhd = virtualDisk("vpc", "-o", "subformat=fixed,force_size=on");
    gzip(Files.readAllBytes(vhd), "vpc.gz");
    create("fixed");
    succeed("volume import fixed --from ./vpc");
    succeed("volume import fixed --from ./vpc.gz --overwrite --verify");
    assertHolds("fixed", GUEST);
  }

  @Test
  void formatRawTakesBytesAsTheyAre() throws Exception {
    byte[] tar = with(GUEST, 257, "ustar");
    Files.write(files.resolve("tar"), tar);
    create("literal");
    assertThat(fail("volume import literal --from ./tar", 1))
        .contains("tar archive", "nothing was written");
    succeed("volume import literal --from ./tar --format raw");
    assertHolds("literal", tar);
  }

  @Test
  void aTruncatedCompressedFileChangesNothing() throws Exception {
    Path packed = gzip(random(2), "cut.gz");
    Files.write(packed, Arrays.copyOf(Files.readAllBytes(packed), 3 * MIB));
    fill("kept");
    assertThat(fail("volume import kept --from ./cut.gz --overwrite", 1))
        .contains("gzip can't unpack it", "nothing was written");
    assertHolds("kept", GUEST);
  }

  @Test
  void anImageForOtherSectorsIsRefused() throws Exception {
    Files.write(files.resolve("4k"), with(GUEST, 4096, "EFI PART"));
    create("small");
    assertThat(fail("volume import small --from ./4k", 4))
        .contains("--block-size 4096", "nothing was written");
  }

  @Test
  void aDiskWithOtherSectorsIsRefused() throws Exception {
    succeed("volume create large --size 4MiB --partitions 1 --block-size 4096");
    create("other");
    assertThat(fail("volume import other --from " + cluster.server(1).url("large"), 4))
        .contains("--block-size 4096", "nothing was written");
  }

  @Test
  void aVolumeStaysClosedAfterItsImportFailedUntilAnotherEnds() throws Exception {
    create("half");
    cutOffAnImportInto("half");
    assertThat(succeed("volume list")).containsPattern("half .* incomplete");
    assertThat(succeed("volume show half")).contains("closed to hosts");
    assertThat(succeed("cluster status")).containsPattern("incomplete.* half");
    restartServer(() -> {});
    assertClosed("half");
    succeed("volume import half --from ./guest --overwrite --initiator-name iqn.2026-11.a.b:other");
    assertHolds("half", GUEST);
    assertThat(succeed("volume show half")).doesNotContain("incomplete");
  }

  @Test
  void anImportThatIsGivenUpLetsHostsIn() throws Exception {
    create("abandoned");
    cutOffAnImportInto("abandoned");
    succeed("volume import abandoned --give-up");
    mount("abandoned").close();
  }

  @Test
  void onlyARollbackToBeforeTheImportLetsHostsIn() throws Exception {
    fill("undone");
    succeed("snapshot create undone:before");
    cutOffAnImportInto("undone");
    assertThat(fail("snapshot create undone:during", 4)).contains("being imported");
    assertThat(fail("volume create twin --from undone", 4)).contains("being imported");
    assertThat(fail("volume export undone --to ./half.img", 4)).contains("incomplete");
    String ofImport = "undone:during.backup-0123456789abcdef";
    succeed("snapshot create " + ofImport);
    succeed("snapshot rollback " + ofImport + " --force");
    assertClosed("undone");
    succeed("snapshot rollback undone:before --force");
    assertHolds("undone", GUEST);
    assertThat(succeed("snapshot list undone")).containsPattern("before-rollback-1 .*damaged");
    assertThat(succeed("volume show undone")).doesNotContain("Damaged");
  }

  @Test
  void theSnapshotsOfAnIncompleteVolumeStayOpen() throws Exception {
    fill("history");
    succeed("snapshot create history:before");
    succeed("snapshot publish history:before");
    cutOffAnImportInto("history");
    assertHolds("history:before", GUEST);
  }

  @Test
  void aBadBlockCostsABackupOnlyThatBlock() throws Exception {
    byte[] content = random(3);
    Files.write(files.resolve("rotting"), content);
    create("rotten");
    succeed("volume import rotten --from ./rotting");
    succeed("snapshot create rotten:a");
    restartServer(() -> flipInStore(Arrays.copyOfRange(content, MIB + 8192, MIB + 8256)));
    String range = "bytes " + (MIB + 8192) + " to " + (MIB + 12287);

    String export = "volume export rotten --snapshot a --to ./rest";
    assertThat(fail(export, 1)).contains(range, "--skip-damaged");
    assertThat(succeed(export + " --skip-damaged --verify")).contains(range);
    assertThat(fail("volume import rest --from ./rest", 1)).contains(range, "nothing was written");
    assertThat(succeed("volume import rest --from ./rest --skip-damaged --verify")).contains(range);
    Arrays.fill(content, MIB + 8192, MIB + 12288, (byte) 0);
    assertHolds("rest", content);
  }

  /** Reading it all would take days. */
  @Test
  void aThinVolumeIsVerifiedWithoutReadingItsHoles() throws Exception {
    cluster.createVolume("thin", 1L << 40, 1);
    succeed("volume import thin --from ./guest");
    succeed("snapshot create thin:a");
    succeed("volume export thin --snapshot a --to ./thin --verify");
  }

  private interface Step {
    void run() throws Exception;
  }

  private static void restartServer(Step meanwhile) throws Exception {
    cluster.server(1).stop();
    meanwhile.run();
    cluster.restartAll();
  }

  private static void flipInStore(byte[] wanted) throws IOException {
    String text = new String(wanted, StandardCharsets.ISO_8859_1);
    try (Stream<Path> all = Files.list(cluster.dataOf(cluster.server(1)).resolve("store"))) {
      for (Path path : all.filter(each -> each.toString().contains("extents")).toList()) {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
          byte[] bytes = new byte[(int) Math.min(file.length(), 128 * MIB)];
          file.readFully(bytes);
          int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
          if (at >= 0) {
            file.seek(at);
            file.write(wanted[0] ^ 1);
            return;
          }
        }
      }
    }
    throw new AssertionError("the block is in no file");
  }

  /** A pipe that ends within a block, after a whole chunk. */
  private static void cutOffAnImportInto(String volume) throws Exception {
    Process process =
        new ProcessBuilder(
                Sandrift.command(words("volume import " + volume + " --from - --overwrite")))
            .redirectErrorStream(true)
            .start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(random(4), 0, MIB + 100);
    }
    assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("restored in part, and closed to hosts");
    assertThat(process.waitFor()).isEqualTo(1);
  }

  private static Path virtualDisk(String format, String... options) throws Exception {
    Program.QEMU_IMG.require();
    Path disk = files.resolve(format);
    Stream<String> command =
        Stream.of("qemu-img", "convert", "-O", format, files + "/guest", disk.toString());
    Tool.run(DEADLINE, Stream.concat(command, Stream.of(options)).toArray(String[]::new))
        .expectSuccess();
    return disk;
  }

  private static Path gzip(byte[] bytes, String name) throws IOException {
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(files.resolve(name)))) {
      out.write(bytes);
    }
    return files.resolve(name);
  }

  private static byte[] random(long seed) {
    byte[] bytes = new byte[SIZE];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  private static byte[] with(byte[] bytes, int offset, String text) {
    return ByteBuffer.wrap(bytes.clone())
        .put(offset, text.getBytes(StandardCharsets.US_ASCII))
        .array();
  }

  private static void create(String volume) throws Exception {
    cluster.createVolume(volume, SIZE, 1);
  }

  private static void fill(String volume) throws Exception {
    create(volume);
    succeed("volume import " + volume + " --from ./guest");
  }

  private static BlockDevice mount(String volume) throws IOException {
    return host.open(DeviceUrl.parse(cluster.server(1).url(volume)));
  }

  private static void assertClosed(String volume) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(DEADLINE)
        .untilAsserted(
            () ->
                assertThatIOException()
                    .isThrownBy(() -> mount(volume).close())
                    .withMessageContaining("isn't open to"));
  }

  private static void assertHolds(String volume, byte[] expected) throws IOException {
    try (BlockDevice device = mount(volume)) {
      ByteBuffer all = ByteBuffer.allocate(SIZE);
      device.read(0, all);
      assertThat(Arrays.mismatch(all.array(), expected)).isEqualTo(-1);
    }
  }

  private static String succeed(String command) {
    return fail(command, 0);
  }

  private static String fail(String command, int exitCode) {
    Tool.Result result = Sandrift.execute(words(command));
    assertThat(result.exitCode()).as("%s", result.output()).isEqualTo(exitCode);
    return result.output();
  }

  private static String[] words(String command) {
    String state = command.startsWith("volume import") ? " --state-dir ./state" : "";
    return Stream.of((command + state + " --admin " + cluster.server(1).admin()).split(" "))
        .map(word -> word.startsWith("./") ? files.resolve(word).toString() : word)
        .toArray(String[]::new);
  }
}
