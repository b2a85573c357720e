package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.backup.format.ObjectId;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class UploadCheckTest {

  private static final List<ObjectId> PIECES = objects(10_240, "ff");

  @Test
  void aListFindsEachLostPieceOfALargeBackup() {
    ObjectId lost = PIECES.get(7);
    List<String> names =
        Stream.concat(
                PIECES.stream().filter(its -> !its.equals(lost)).map(ObjectId::name),
                Stream.of(lost.name() + ".partial-1", new ObjectId(lost.hash(), 2).name()))
            .toList();

    assertThat(doubted(names)).containsExactly(lost);
  }

  @Test
  void aBucketThatIsFarLargerThanTheBackupIsOnlySampled() {
    assertThat(doubted(objects(1000, "000").stream().map(ObjectId::name).toList())).hasSize(1024);
  }

  private static List<ObjectId> doubted(List<String> names) {
    return PIECES.stream()
        .filter(
            UploadCheck.doubtedInBucket(
                PIECES.size(),
                (prefix, each) ->
                    names.stream().filter(its -> its.startsWith(prefix)).forEach(each)))
        .toList();
  }

  private static List<ObjectId> objects(int count, String start) {
    String form = start + "%0" + (12 - start.length()) + "x%044x00000000";
    return IntStream.range(0, count).mapToObj(n -> new ObjectId(form.formatted(n, n), 1)).toList();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1024, 1024", "10240, 1024"})
  void aBucketIsAskedForAllPiecesOfASmallBackupAndASampleOfALargeOne(int pieces, int asked) {
    assertThat(
            IntStream.range(0, pieces)
                .mapToObj(n -> new ObjectId("%012x".formatted(n) + "0".repeat(52), 1))
                .filter(UploadCheck.bucketSample(pieces))
                .count())
        .isEqualTo(asked);
  }
}
