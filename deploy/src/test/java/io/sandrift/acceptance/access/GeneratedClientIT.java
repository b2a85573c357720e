package io.sandrift.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.SharedCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Generates a Java client from a server's OpenAPI document, and manages a volume with it. */
@Tag("long")
@Timeout(600)
class GeneratedClientIT {

  /**
   * Maven's profile {@code long} copies it there. It has the libraries that its clients need, too.
   */
  private static final Path GENERATOR =
      Path.of("target", "tools", "openapi-generator-cli.jar").toAbsolutePath();

  private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @TempDir Path directory;

  @Test
  void aGeneratedClientCreatesChangesSnapshotsClonesAndDeletesAVolume() throws Exception {
    RunningCluster cluster = CLUSTER.running();
    Files.writeString(
        directory.resolve("openapi.json"), cluster.get(cluster.server(1), "/v1/openapi.json"));
    run(
        "java",
        "-XX:TieredStopAtLevel=1",
        "-jar",
        GENERATOR.toString(),
        "generate",
        "--input-spec=openapi.json",
        "--generator-name=java",
        "--library=native",
        "--output=client",
        "--global-property=apis,models,supportingFiles,apiTests=false,modelTests=false,apiDocs=false,modelDocs=false",
        "--additional-properties=openApiNullable=false,hideGenerationTimestamp=true");
    compileClient();
    String name = CLUSTER.uniqueName("generated");

    String printed =
        run(
            "java",
            "-cp",
            "classes" + File.pathSeparator + GENERATOR,
            "VolumeLife",
            "http://" + cluster.server(1).admin(),
            name);

    assertThat(printed.lines())
        .containsExactly(
            "created: 8388608 bytes, 3 replicas, 4 partitions, class gold, write-through, multipath true, 500 IOPS, {team=web}",
            "changed: 8388608 bytes, 3 replicas, 4 partitions, class gold, write-through, multipath true, 900 IOPS, {team=web}",
            "snapshot: " + name + ":monday",
            "clone: 8388608 bytes, 3 replicas, 4 partitions, class gold, write-through, multipath true, 900 IOPS, {}",
            "deleted: 404");
  }

  private void compileClient() throws Exception {
    Path sources = directory.resolve("client/src/main/java");
    Files.copy(
        Path.of(getClass().getResource("VolumeLife.java.txt").toURI()),
        sources.resolve("VolumeLife.java"));
    // The client names this annotation, which left the JDK with Java 11.
    Files.writeString(
        sources.resolve("Generated.java"),
        "package javax.annotation; public @interface Generated { String value(); String comments(); }");
    try (Stream<Path> files = Files.walk(sources)) {
      Files.write(
          directory.resolve("sources.txt"),
          files.filter(Files::isRegularFile).map(Path::toString).toList());
    }
    run(
        "javac",
        "-J-XX:TieredStopAtLevel=1",
        "-nowarn",
        "-proc:none",
        "-cp",
        GENERATOR.toString(),
        "-d",
        "classes",
        "@sources.txt");
  }

  /** Runs a program of the JDK, which must succeed, and returns its output. */
  private String run(String program, String... arguments) throws Exception {
    Path output = directory.resolve("output.txt");
    Process process =
        new ProcessBuilder(
                Stream.concat(Stream.of(JDK.resolve(program).toString()), Stream.of(arguments))
                    .toList())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      int status = process.waitFor();
      assertThat(status).as("%s", Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(output);
  }
}
