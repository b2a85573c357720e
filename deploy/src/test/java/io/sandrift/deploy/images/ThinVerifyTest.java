package io.sandrift.deploy.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
@EnabledOnOs(OS.LINUX)
class ThinVerifyTest {

  private static final long SIZE = 2L << 30;

  private final Copy copy = new Copy(0, new PrintWriter(new StringWriter()));

  @TempDir Path files;
  private long bytesRead;

  @Test
  void holesOnBothSidesAreNotRead() throws IOException {
    verify(sparse("from", 5, SIZE / 2), sparse("to", 5, SIZE / 2));
    assertThat(bytesRead).isBetween(4L, 16L << 20);
  }

  @Test
  void dataWhereTheSourceHasAHoleAreFound() {
    assertThatIOException()
        .isThrownBy(() -> verify(sparse("from", 5), sparse("to", 5, SIZE - 70_000)))
        .withMessageContaining("from byte " + (SIZE - 70_000));
  }

  @Test
  void aHoleWhereTheSourceHasDataIsFound() {
    assertThatIOException()
        .isThrownBy(() -> verify(sparse("from", 5, SIZE / 2 + 1), sparse("to", 5)))
        .withMessageContaining("from byte " + (SIZE / 2 + 1));
  }

  private void verify(Path source, Path destination) throws IOException {
    try (CopyEndpoint from = new Counted(new ImageFile(source));
        CopyEndpoint to = new Counted(new ImageFile(destination))) {
      copy.verify(new EndpointSource(from, from.rangesFrom(0)), to, SIZE);
    }
  }

  private Path sparse(String name, long... ones) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(files.resolve(name).toFile(), "rw")) {
      file.setLength(SIZE);
      for (long offset : ones) {
        file.seek(offset);
        file.write(1);
      }
    }
    return files.resolve(name);
  }

  private final class Counted implements CopyEndpoint {
    private final ImageFile image;

    Counted(ImageFile image) {
      this.image = image;
    }

    @Override
    public CompletableFuture<Void> read(long offset, ByteBuffer into) {
      bytesRead += into.remaining();
      return image.read(offset, into);
    }

    @Override
    public Ranges rangesFrom(long offset) {
      return image.rangesFrom(offset);
    }

    @Override
    public long sizeBytes() {
      return image.sizeBytes();
    }

    @Override
    public int blockBytes() {
      return image.blockBytes();
    }

    @Override
    public CompletableFuture<Void> write(long offset, ByteBuffer from) {
      throw new AssertionError("verifying wrote");
    }

    @Override
    public boolean clearFrom(long offset) {
      throw new AssertionError("verifying cleared");
    }

    @Override
    public void flush() {}

    @Override
    public void close() throws IOException {
      image.close();
    }
  }
}
