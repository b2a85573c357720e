package io.sandrift.deploy.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class CopyTest {

  private final Copy copy = new Copy(0, new PrintWriter(new StringWriter()));

  @TempDir Path files;

  @Test
  void aCopyThatWasCutOffAtItsEndKeepsItsLastByte() throws IOException {
    Checkpoint checkpoint = Checkpoint.of(files, "from", "to", 4, 1);
    try (ImageFile from = image("from", "data");
        ImageFile to = new ImageFile(files.resolve("to"), 4)) {
      copy.resume(from, to, checkpoint, DamagedRanges.refused());
      copy.resume(from, to, checkpoint, DamagedRanges.refused());
    }
    assertThat(files.resolve("to")).hasContent("data");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void verifyingNamesTheFirstByteThatDiffers(boolean isHole) throws IOException {
    try (ImageFile from = image("from", "\0\0ab");
        ImageFile to = image("to", "\0\0cb")) {
      Source source = new EndpointSource(from, Ranges.of(new Range(0, 4, isHole)));
      assertThatIOException()
          .isThrownBy(() -> copy.verify(source, to, 4))
          .withMessageContaining("from byte 2 on");
    }
  }

  @Test
  void zerosAmongDataAreFound() {
    ByteBuffer data = ByteBuffer.allocate(200 << 10).put((192 << 10) - 1, (byte) 1);
    assertThat(Chunk.of(0, data).splitAtZeros())
        .containsExactly(
            Chunk.zeros(0, 128 << 10),
            Chunk.of(128 << 10, data.slice(128 << 10, 64 << 10)),
            Chunk.zeros(192 << 10, 8 << 10));
  }

  @Test
  void rangesContinueAfterEmptyPagesAndStopAtTheEnd() throws IOException {
    Ranges ranges =
        new Ranges(
            0,
            26,
            at ->
                new Ranges.Page(at < 20 ? List.of() : List.of(new Range(at, 10, false)), at + 10));
    assertThat(Arrays.asList(ranges.next(4), ranges.next(4), ranges.next(4)))
        .containsExactly(new Range(20, 4, false), new Range(24, 2, false), null);
  }

  private ImageFile image(String name, String content) throws IOException {
    return new ImageFile(Files.writeString(files.resolve(name), content));
  }
}
