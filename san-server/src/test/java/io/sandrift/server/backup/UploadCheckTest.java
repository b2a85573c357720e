package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.backup.format.ObjectId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class UploadCheckTest {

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
