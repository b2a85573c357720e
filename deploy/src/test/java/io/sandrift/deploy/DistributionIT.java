package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The tar.gz and the Debian package as somebody else gets them: unpacked elsewhere, and run by a
 * user without rights. About 20 s, most of it for three starts of a server.
 */
@Timeout(180)
@Tag("long")
class DistributionIT {

  private static final String VERSION = System.getProperty("sandrift.version", "0.8.0");
  private static final Path TARGET = Path.of("target");
  private static final Path TAR = TARGET.resolve("sandrift-" + VERSION + ".tar.gz");
  private static final String NOBODY = "65534";
  private static final long MAX_BYTES = 80_000_000;

  private static Path directory;
  private static Path home;

  @BeforeAll
  static void unpack() throws Exception {
    // Not a directory of JUnit's, which others than its owner can't enter.
    directory = Files.createTempDirectory("sandrift-distribution");
    assertThat(TAR).as("made by mvn package").isNotEmptyFile();
    succeed("tar", "-xzf", TAR.toString(), "-C", directory.toString());
    home = directory.resolve("sandrift-" + VERSION);
    Files.createDirectory(directory.resolve("data"));
    if (isRoot()) {
      succeed("chmod", "755", directory.toString());
      // The tests' PATH is in the source tree, which others may not be able to enter.
      succeed("cp", "-a", System.getenv("PATH"), directory + "/path");
      succeed("chown", NOBODY + ":" + NOBODY, directory.resolve("data").toString());
    }
  }

  @AfterAll
  static void remove() throws Exception {
    succeed("rm", "-rf", directory.toString());
  }

  @Test
  void theTarHasWhatAnAdministratorLooksFor() {
    for (String file :
        List.of(
            "bin/sandrift",
            "conf/sandrift.yaml",
            "systemd/sandrift-server.service",
            "sysusers.d/sandrift.conf",
            "needrestart/sandrift.conf",
            "share/man/man1/sandrift.1",
            "share/bash-completion/completions/sandrift",
            "docs/settings.md",
            "ensemble/zoo.cfg",
            "observability/alerts.yaml",
            "observability/grafana/dashboards/sandrift.json",
            "README.md",
            "CHANGELOG.md",
            "LICENSE")) {
      assertThat(home.resolve(file)).isNotEmptyFile();
    }
  }

  @Test
  void theNoticesCoverEveryLibrary() throws Exception {
    List<String> libraries =
        Stream.of(home.resolve("lib").toFile().list())
            .filter(name -> name.matches("(?!san-|deploy-|load-monitor|volume-).*\\.jar"))
            .map(name -> name.replace("-linux.jar", ".jar"))
            .toList();

    assertThat(Files.readString(home.resolve("THIRD-PARTY.txt")))
        .contains(libraries)
        .contains("Eclipse Public License - v 2.0", "University of Konstanz", "Apache Commons IO");
  }

  @Test
  void theTarIsAtMostEightyMegabytes() throws Exception {
    assertThat(Files.size(TAR)).isLessThanOrEqualTo(MAX_BYTES);
  }

  /** The numbers are ELF's for the two processors. */
  @ParameterizedTest
  @CsvSource({"x86_64, 62", "aarch64, 183"})
  void eachProcessorHasAllNativeLibraries(String machine, int elfMachine) throws Exception {
    List<Path> libraries = list(home.resolve("lib/native/linux-" + machine));

    for (String name :
        List.of("rocksdbjni", "-musl", "native_epoll", "tcnative", "jnidispatch", "snappyjava")) {
      assertThat(libraries).as(name).anyMatch(file -> file.getFileName().toString().contains(name));
    }
    for (Path library : libraries) {
      try (InputStream header = Files.newInputStream(library)) {
        assertThat(header.readNBytes(20)[18] & 0xff).as("%s", library).isEqualTo(elfMachine);
      }
    }
  }

  @Test
  void noJarHasANativeLibraryForAnotherSystem() throws Exception {
    List<String> libraries = new ArrayList<>();
    for (Path file : list(home.resolve("lib"))) {
      if (file.toString().endsWith(".jar")) {
        try (ZipFile jar = new ZipFile(file.toFile())) {
          jar.stream()
              .map(ZipEntry::getName)
              .filter(name -> name.matches(".*\\.(so|dll|dylib|jnilib|a)"))
              .forEach(libraries::add);
        }
      }
    }
    assertThat(libraries)
        .isNotEmpty()
        .allMatch(name -> name.matches("(?i).*(linux[-_/]|epoll_)(x86[-_]64|aarch_?64).*\\.so"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aServerLoadsItsNativeLibrariesFromTheInstallation() throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            home.resolve("bin/sandrift").toString(),
            "server",
            "--data-dir",
            directory.resolve("mapped").toString(),
            "--portals",
            "127.0.0.1:0",
            "--zookeeper-embedded-port",
            "0",
            "--admin-address",
            "127.0.0.1:0");
    // ZooKeeper loads Snappy only to compress its snapshots.
    builder
        .environment()
        .put("SANDRIFT_JAVA_OPTS", "-Dzookeeper.snapshot.compression.method=snappy");
    Process server = builder.redirectErrorStream(true).start();
    try {
      awaitReady(server);
      List<String> mapped = Files.readAllLines(Path.of("/proc/" + server.pid() + "/maps"));
      String installed = home.toRealPath() + "/lib/native/";
      for (String name : List.of("rocksdbjni", "native_epoll", "jnidispatch", "snappyjava")) {
        assertThat(mapped)
            .filteredOn(line -> line.contains(name) && line.contains(".so"))
            .as(name)
            .isNotEmpty()
            .allMatch(line -> line.contains(installed));
      }
    } finally {
      server.destroyForcibly().waitFor(20, TimeUnit.SECONDS);
    }
  }

  private static String versionLine() {
    return Pattern.quote("sandrift " + VERSION) + "( \\(commit \\p{XDigit}{8,}(-dirty)?\\))?\n";
  }

  @Test
  void theLauncherSaysItsVersionAlsoThroughASymbolicLink() throws Exception {
    Path link =
        Files.createSymbolicLink(directory.resolve("sandrift"), home.resolve("bin/sandrift"));
    assertThat(succeed(unprivileged(link.toString(), "--version"))).matches(versionLine());
  }

  @Test
  void aFileWithAnUmlautIsFoundWithoutALocale() throws Exception {
    // The shell writes the name's bytes, whatever locale this test has.
    Process none =
        new ProcessBuilder(
                "bash",
                "-c",
                "LC_ALL=C '"
                    + home.resolve("bin/sandrift")
                    + "' server -c $'/b\\xc3\\xbcro/a.yaml'")
            .redirectErrorStream(true)
            .start();
    assertThat(new String(none.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("there is no directory /b\u00fcro");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aServerRunsWithoutRightsAndSigtermStopsItInOrder() throws Exception {
    List<String> command =
        unprivileged(
            home.resolve("bin/sandrift").toString(),
            "server",
            "--config",
            home.resolve("conf/sandrift.yaml").toString(),
            "--data-dir",
            directory.resolve("data").toString(),
            "--portals",
            "127.0.0.1:0",
            "--admin-address",
            "127.0.0.1:0");
    Process server = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      awaitReady(server);
      server.destroy();
      assertThat(server.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(server.exitValue()).isZero();
    } finally {
      server.destroyForcibly().waitFor(20, TimeUnit.SECONDS);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void commandsUseTheArchiveOfClassesAndIgnoreOneThatIsOutdated() throws Exception {
    Path copy = directory.resolve("archived");
    String launcher = copy.resolve("bin/sandrift").toString();
    succeed("cp", "-a", home.toString(), copy.toString());

    // The variable must not reach the script's server.
    succeed("env", "SANDRIFT_ZOOKEEPER_CONNECT=::", copy.resolve("bin/archive-classes").toString());

    assertThat(succeed("env", "SANDRIFT_JAVA_OPTS=-Xlog:class+load", launcher, "--version"))
        .contains("io.sandrift.deploy.Sandrift source: shared objects file");
    succeed("touch", copy.resolve("lib/deploy-" + VERSION + ".jar").toString());
    assertThat(succeed(launcher, "--version")).matches(versionLine());
  }

  @Test
  void theDebianPackageHasItsFilesItsUnitAndItsUser() throws Exception {
    Path deb = TARGET.resolve("sandrift_" + VERSION + "_all.deb");
    Assumptions.assumeTrue(Files.exists(deb), "made by mvn verify -Pdist");
    Program.DPKG.require();
    assertThat(succeed("dpkg-deb", "--field", deb.toString()))
        .contains("Package: sandrift\n", "Version: " + VERSION + "\n", "Architecture: all\n");
    Path unpacked = directory.resolve("deb");
    succeed("dpkg-deb", "--raw-extract", deb.toString(), unpacked.toString());
    for (String file :
        List.of(
            "usr/share/sandrift/bin/sandrift",
            "usr/share/sandrift/bin/archive-classes",
            "usr/share/sandrift/observability/alerts.yaml",
            "usr/share/sandrift/observability/grafana/dashboards/sandrift.json",
            "DEBIAN/triggers",
            "etc/sandrift/sandrift.yaml",
            "etc/default/sandrift",
            "etc/needrestart/conf.d/sandrift.conf",
            "lib/systemd/system/sandrift-server.service",
            "usr/share/man/man1/sandrift.1.gz",
            "usr/share/bash-completion/completions/sandrift",
            "usr/share/doc/sandrift/ensemble/zoo.cfg",
            "usr/share/doc/sandrift/copyright")) {
      assertThat(unpacked.resolve(file)).isNotEmptyFile();
    }
    assertThat(Files.size(deb)).isLessThanOrEqualTo(MAX_BYTES);
    succeed("diff", "-r", home.resolve("lib").toString(), unpacked + "/usr/share/sandrift/lib");
    assertThat(Files.readString(unpacked.resolve("DEBIAN/postinst"))).contains("adduser --system");
    for (String conffile : Files.readAllLines(unpacked.resolve("DEBIAN/conffiles"))) {
      assertThat(unpacked.resolve(conffile.substring(1))).exists();
    }
    assertThat(succeed(unpacked.resolve("usr/bin/sandrift").toString(), "--version"))
        .matches(versionLine());
  }

  private static void awaitReady(Process server) throws IOException {
    StringBuilder seen = new StringBuilder();
    BufferedReader reader = server.inputReader(StandardCharsets.UTF_8);
    String line = reader.readLine();
    while (line != null && !line.contains("is ready")) {
      seen.append(line).append('\n');
      line = reader.readLine();
    }
    assertThat(line).as("ready, after:%n%s", seen).startsWith("Sandrift " + VERSION + " server");
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  /** The command as a user without rights would run it; as whoever runs the test, unless root. */
  private static List<String> unprivileged(String... command) {
    List<String> whole = new ArrayList<>();
    if (isRoot()) {
      whole.addAll(List.of("env", "PATH=" + directory + "/path"));
      whole.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY));
      whole.addAll(List.of("--clear-groups", "--no-new-privs", "--bounding-set=-all"));
    }
    whole.addAll(List.of(command));
    return whole;
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private static String succeed(String... command) throws Exception {
    return succeed(List.of(command));
  }

  private static String succeed(List<String> command) throws Exception {
    Path output = Files.createTempFile("distribution", ".out");
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      boolean ended = process.waitFor(120, TimeUnit.SECONDS);
      process.destroyForcibly();
      assertThat(ended).as("%s ends", command).isTrue();
      assertThat(process.exitValue()).as("%s: %s", command, read(output)).isZero();
      return read(output);
    } finally {
      Files.deleteIfExists(output);
    }
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file);
  }
}
