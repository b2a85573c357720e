package io.sandrift.acceptance.upgrade;

import io.sandrift.acceptance.ClassArchive;
import io.sandrift.acceptance.RunningServer;
import io.sandrift.acceptance.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Makes the archive of a {@link Release}, with that release's own servers and commands. The servers
 * end by {@code kill -9}, so that later releases also meet their journals and write logs. Run it in
 * the module {@code deploy}, with the tests' class path:
 *
 * <pre>
 * SANDRIFT_STORE_COLD_AFTER=1s SANDRIFT_BOOT_ID=archived \
 *   java -cp ... io.sandrift.acceptance.upgrade.ReleasedClusterWriter V0_8 '/opt/sandrift-0.8.0/lib/*'
 * </pre>
 *
 * Omit the variables of settings that the release lacks.
 */
final class ReleasedClusterWriter {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Release release;
  private final List<String> jvm;
  private final Path directory;
  private final RunningServer cluster;

  private ReleasedClusterWriter(Release release, List<String> jvm, Path directory)
      throws Exception {
    this.release = release;
    this.jvm = jvm;
    this.directory = directory;
    this.cluster = RunningServer.startThreeWith(jvm, directory.resolve("data"));
  }

  /**
   * @param arguments the name of a {@link Release}, and its class path
   */
  public static void main(String[] arguments) throws Exception {
    List<String> jvm = List.of("-XX:TieredStopAtLevel=1", "-cp", arguments[1]);
    Path directory = Files.createTempDirectory("released");
    new ReleasedClusterWriter(Release.valueOf(arguments[0]), jvm, directory).write();
    Tool.run(TIMEOUT, "rm", "-r", directory.toString()).expectSuccess();
    System.exit(0);
  }

  private void write() throws Exception {
    try {
      writeHistory();
      if (release.hasBackupTargets()) {
        writeBackups();
      }
      if (release.hasMirrors()) {
        writeStandby();
      }
      if (release.hasCompression()) {
        writeCompressed();
      }
      if (release.hasWriteLog()) {
        loseWhatOnlyTheLogHas();
      }
    } finally {
      cluster.kill();
    }
    pack();
  }

  private void writeHistory() throws Exception {
    create(cluster, "history", "--replicas 3", Layer.FIRST);
    run(cluster, "snapshot create history:first");
    Layer.SECOND.writeTo(cluster.url("history"));
    run(cluster, "snapshot create history:second");
    run(cluster, "volume create clone --from history:first --open");
    Layer.THIRD.writeTo(cluster.url("clone"));
    Layer.LAST.writeTo(cluster.url("history"));
    run(cluster, "volume export history --snapshot first --to " + directory.resolve("export"));
  }

  private void writeBackups() throws Exception {
    Path target = Files.createDirectory(directory.resolve("backups"));
    Path key = directory.resolve("backups.key");
    run(cluster, "backup target add vault file://%s --key-file %s".formatted(target, key));
    create(cluster, "saved", "--replicas 2", Layer.FIRST);
    run(cluster, "backup create saved --to vault");
    Layer.THIRD.writeTo(cluster.url("saved"));
    run(cluster, "backup create saved --to vault");
  }

  private void writeStandby() throws Exception {
    Path data = Files.createTempDirectory("source");
    try (RunningServer source = RunningServer.startWith(jvm, data)) {
      String token = run(source, "mirror token").lines().findFirst().orElseThrow();
      run(cluster, "mirror pair east " + token + " --as west");
      create(source, "mirrored", "--replicas 1", Layer.SECOND);
      run(source, "mirror create shop mirrored --to west");
      Layer.THIRD.writeTo(source.url("mirrored"));
      run(cluster, "mirror sync shop");
    }
    Tool.run(TIMEOUT, "rm", "-r", data.toString()).expectSuccess();
  }

  private void writeCompressed() throws Exception {
    create(cluster, "cold", "--replicas 2 --compression cold", Layer.FULL);
    Awaitility.await("both copies are compressed")
        .pollDelay(Duration.ofSeconds(5))
        .atMost(TIMEOUT)
        .until(
            () ->
                run(cluster, "volume show cold -o json")
                    .matches("(?s).*\"plainBytes\" ?: ?" + 2 * Layer.VOLUME_BYTES + "\\b.*"));
  }

  /**
   * Overwrites blocks, and takes those writes out of the extent files again, as a power cut may.
   */
  private void loseWhatOnlyTheLogHas() throws Exception {
    create(cluster, "logged", "--replicas 2", Layer.FULL);
    List<Path> files = filesNamed("(extents|sums)-.*");
    for (Path file : files) {
      Files.copy(file, Path.of(file + ".before"));
    }
    Layer.LAST.writeTo(cluster.url("logged"));
    cluster.kill();
    for (Path file : files) {
      Files.move(Path.of(file + ".before"), file, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private void pack() throws Exception {
    for (Path file : filesNamed("LOG.*|.*\\.so|server.*\\.log.*|zookeeper\\.configuration.*")) {
      Files.delete(file);
    }
    // Their random bytes only reserve space, and would be most of the archive.
    for (Path file : filesNamed("(index-)?spare")) {
      Files.write(file, new byte[(int) Files.size(file)]);
    }
    for (Path file : filesNamed(".*")) {
      Tool.run(TIMEOUT, "fallocate", "--dig-holes", file.toString());
    }
    String archive = release.archive().toAbsolutePath().toString();
    Tool.run(
            TIMEOUT,
            "tar",
            "-cSf",
            archive,
            "-I",
            "zstd -9 --long",
            "-C",
            directory.toString(),
            ".")
        .expectSuccess();
  }

  private List<Path> filesNamed(String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile)
          .filter(file -> file.getFileName().toString().matches(pattern))
          .toList();
    }
  }

  private void create(RunningServer site, String volume, String options, Layer layer)
      throws Exception {
    run(
        site,
        "volume create %s --size %d --partitions 4 --stripe-unit 64KiB --open %s"
            .formatted(volume, Layer.VOLUME_BYTES, options));
    layer.writeTo(site.url(volume));
  }

  /** Runs the release's own command. */
  private String run(RunningServer site, String command) throws Exception {
    return Tool.run(
            TIMEOUT,
            Stream.of(
                    List.of(ClassArchive.JAVA),
                    jvm,
                    List.of("io.sandrift.deploy.Sandrift"),
                    List.of(command.split(" ")),
                    List.of("--admin", site.admin()))
                .flatMap(List::stream)
                .toArray(String[]::new))
        .expectSuccess()
        .output();
  }
}
