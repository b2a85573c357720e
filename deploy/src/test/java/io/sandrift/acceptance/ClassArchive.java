package io.sandrift.acceptance;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * How the tests start Java. Loading and compiling classes is most of a short-lived process's cost,
 * and the tests start hundreds of processes. So a {@link ClassArchiveWarmup} writes a class data
 * sharing archive, once for each build, which the others map into memory.
 */
public final class ClassArchive {

  public static final String JAVA = Path.of(System.getProperty("java.home"), "bin/java").toString();

  private static final Path DIRECTORY = Path.of("target/class-archive").toAbsolutePath();
  private static final Path LAUNCHER = DIRECTORY.resolve("sandrift");

  /** A plain {@code mvn verify} starts too few processes to gain the time of the rehearsal. */
  private static final boolean IS_WORTH_IT = Boolean.getBoolean("test.classArchive");

  private static final List<String> OPTIONS = make();

  private ClassArchive() {}

  /** The options of {@code java} for a short-lived process with the tests' class path. */
  public static List<String> options() {
    return OPTIONS;
  }

  /**
   * A script that runs {@code sandrift} with these options, calm sensors and SANDRIFT_JAVA_OPTS.
   */
  public static Path launcher() {
    return LAUNCHER;
  }

  private static List<String> make() {
    Path saved = DIRECTORY.resolve("options");
    Path builtFrom = DIRECTORY.resolve("built-from");
    try (FileChannel lock = FileChannel.open(Path.of(DIRECTORY + ".lock"), CREATE, WRITE)) {
      lock.lock(); // against the processes of other test classes
      String build = describeBuild();
      if (!Files.exists(builtFrom) || !Files.readString(builtFrom).equals(build)) {
        if (Files.exists(DIRECTORY)) {
          FaultyDisk.delete(DIRECTORY);
        }
        Files.createDirectory(DIRECTORY);
        List<String> options = rehearse();
        Files.write(saved, options);
        writeLauncher(options);
        Files.writeString(builtFrom, build);
      }
      return List.copyOf(Files.readAllLines(saved));
    } catch (Exception e) {
      throw new IllegalStateException("the archive of classes can't be made in " + DIRECTORY, e);
    }
  }

  private static List<Path> classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of)
        .filter(Files::exists)
        .toList();
  }

  /** Java, and each entry of the class path with the time of its last change. */
  private static String describeBuild() throws IOException {
    StringBuilder text = new StringBuilder(JAVA + " " + Runtime.version() + " " + IS_WORTH_IT);
    for (Path entry : classPath()) {
      try (Stream<Path> files = Files.walk(entry)) {
        long changed = files.mapToLong(file -> file.toFile().lastModified()).max().orElseThrow();
        text.append('\n').append(entry).append(' ').append(changed);
      }
    }
    return text.toString();
  }

  private static List<String> rehearse() throws Exception {
    Path own =
        Path.of(
            io.sandrift.deploy.Sandrift.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    Path natives = own.resolveSibling("native/linux-" + machine());
    List<String> options =
        new ArrayList<>(
            List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:C1MaxInlineSize=12",
                "-XX:C1MaxInlineLevel=2",
                "-XX:CompileThresholdScaling=2",
                "-XX:+UseSerialGC",
                "-ea:io.sandrift...",
                // The rest is as in the launcher.
                "-Dio.netty.jfr.enabled=false",
                "-Dio.netty.leakDetection.level=disabled",
                "-Djava.library.path=" + natives,
                "-Djna.boot.library.path=" + natives,
                "-Dorg.xerial.snappy.lib.path=" + natives,
                "-cp",
                jarsOnly(own.getParent())));
    if (!IS_WORTH_IT) {
      return options;
    }
    Path archive = DIRECTORY.resolve("sandrift.jsa");
    List<String> command = new ArrayList<>(List.of(JAVA, "-XX:ArchiveClassesAtExit=" + archive));
    command.addAll(options);
    command.addAll(
        List.of(ClassArchiveWarmup.class.getName(), DIRECTORY.resolve("data").toString()));
    Tool.run(Duration.ofMinutes(5), command.toArray(String[]::new)).expectSuccess();
    if (Files.exists(archive)) { // not every Java makes one
      options.add(0, "-XX:SharedArchiveFile=" + archive);
    }
    return options;
  }

  /** As uname -m names it. */
  private static String machine() {
    return System.getProperty("os.arch").replace("amd64", "x86_64");
  }

  /**
   * The tests' own class path, with the distribution's copy of each jar, which has the native
   * libraries beside it. Directories are packed into jars, because an archive doesn't allow them.
   */
  private static String jarsOnly(Path lib) throws IOException {
    List<String> jars = new ArrayList<>();
    for (Path entry : classPath()) {
      Path shipped = lib.resolve(entry.getFileName());
      jars.add(
          Files.isDirectory(entry)
              ? pack(entry, DIRECTORY.resolve(jars.size() + ".jar")).toString()
              : (Files.exists(shipped) ? shipped : entry).toString());
    }
    return String.join(File.pathSeparator, jars);
  }

  private static Path pack(Path classes, Path jar) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar));
        Stream<Path> files = Files.walk(classes)) {
      out.setLevel(Deflater.BEST_SPEED);
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        out.putNextEntry(new ZipEntry(classes.relativize(file).toString()));
        Files.copy(file, out);
        out.closeEntry();
      }
    }
    return jar;
  }

  private static void writeLauncher(List<String> options) throws IOException {
    Files.writeString(
        LAUNCHER,
        Stream.concat(Stream.of(JAVA, LoadSensorOptions.CALM), options.stream())
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(
                Collectors.joining(
                    " ",
                    "#!/bin/sh\nexec ",
                    " $SANDRIFT_JAVA_OPTS io.sandrift.deploy.Sandrift \"$@\"\n")));
    Files.setPosixFilePermissions(LAUNCHER, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
