package io.sandrift.server.store.file;

import static io.sandrift.server.store.file.StoreFeature.COMPRESSION;
import static io.sandrift.server.store.file.StoreFeature.FIRST_WRITE_LOG;
import static io.sandrift.server.store.file.StoreFeature.HIGH_SLOTS;
import static io.sandrift.server.store.file.StoreFeature.JOURNAL;
import static io.sandrift.server.store.file.StoreFeature.LAYERS;
import static io.sandrift.server.store.file.StoreFeature.WRITE_LOG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class SuperblockTest {

  private static final String ID = "a-store";

  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void name() {
    file = directory.resolve("store.json");
  }

  static IntStream numbers() {
    return IntStream.rangeClosed(1, 36);
  }

  @ParameterizedTest
  @MethodSource("numbers")
  void aNumberMeansWhatTheReleasesMeantByIt(int format) throws Exception {
    Files.writeString(file, numbered(format));

    Superblock read = Superblock.read(file);

    int log = (format - 1) % 9 / 3;
    assertThat(read.id()).isEqualTo(ID);
    assertThat(read.requires(LAYERS)).isEqualTo(format % 3 != 1);
    assertThat(read.requires(JOURNAL)).isEqualTo(format % 3 == 0);
    assertThat(read.requires(FIRST_WRITE_LOG)).isEqualTo(log == 1);
    assertThat(read.requires(WRITE_LOG)).isEqualTo(log == 2);
    assertThat(read.requires(HIGH_SLOTS)).isEqualTo((format - 1) % 18 >= 9);
    assertThat(read.requires(COMPRESSION)).isEqualTo(format > 18);
  }

  @ParameterizedTest
  @MethodSource("numbers")
  void featuresThatHaveANumberAreWrittenAsTheReleasesWroteThem(int format) throws Exception {
    Files.writeString(file, numbered(format));
    Path copy = directory.resolve("copy.json");

    Superblock.read(file).write(copy);

    assertThat(copy).hasContent(numbered(format));
  }

  @Test
  void aNumberNeedsNoChecksum() throws Exception {
    Files.writeString(file, "{\"format\":5,\"id\":\"a-store\"}");

    assertThat(Superblock.read(file).requires()).containsOnly(LAYERS, FIRST_WRITE_LOG);
  }

  @Test
  void featuresThatHaveNoNumberAreWrittenByName() throws Exception {
    Superblock all = new Superblock(ID, Set.of(StoreFeature.values()));

    all.write(file);

    assertThat(file)
        .hasContent(
            named(
                "compression", "first-write-log", "high-slots", "journal", "layers", "write-log"));
    assertThat(Superblock.read(file)).isEqualTo(all);
  }

  @Test
  void aStoreReturnsToANumberOnceThatSuffices() throws Exception {
    Files.writeString(file, named("layers", "compression"));

    SuperblockFile.open(file).release(COMPRESSION);

    assertThat(file).hasContent(numbered(2));
  }

  @Test
  void unknownFeaturesAreRefusedByName() throws Exception {
    Files.writeString(file, named("erasure-coding", "layers", "zones"));

    assertThatThrownBy(() -> Superblock.read(file))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("requires 'erasure-coding', 'zones', which this version")
        .hasMessageContaining("start the version that wrote it");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"journal\", | ''",
        "journal      | journam",
        "requires     | requirer",
        "checksum     | checksun",
        ":37          | :35"
      })
  void damageToNamedFeaturesIsNoticed(String from, String to) throws Exception {
    Files.writeString(file, named("journal", "layers").replace(from, to));

    assertThatThrownBy(() -> Superblock.read(file))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("doesn't match its checksum");
  }

  @Test
  void aFeatureIsWrittenAgainAfterAFailedRelease() throws Exception {
    Files.writeString(file, numbered(7));
    SuperblockFile open = SuperblockFile.open(file);
    Files.delete(file);
    Path obstacle = Files.createDirectories(file.resolve("obstacle"));
    assertThatThrownBy(() -> open.release(WRITE_LOG)).isInstanceOf(IOException.class);
    Files.delete(obstacle);
    Files.delete(file);

    open.require(WRITE_LOG);

    assertThat(file).hasContent(numbered(7));
  }

  private static String numbered(int format) {
    return "{\"format\":%s,\"id\":\"%s\",\"checksum\":\"%s\"}"
        .formatted(format, ID, TextChecksum.of(format + " " + ID));
  }

  private static String named(String... features) {
    return "{\"format\":37,\"id\":\"%s\",\"requires\":[%s],\"checksum\":\"%s\"}"
        .formatted(
            ID,
            Arrays.stream(features).map(name -> '"' + name + '"').collect(Collectors.joining(",")),
            TextChecksum.of("37 " + ID + " " + String.join(" ", features)));
  }
}
