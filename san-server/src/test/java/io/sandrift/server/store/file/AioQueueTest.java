package io.sandrift.server.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.sandrift.server.block.LoopDiskCalls;
import io.sandrift.server.net.DiskLoop;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Durable writes through the kernel's asynchronous I/O, of real files. */
@Tag("S11")
class AioQueueTest {
  private static final int PAGE = 4096;
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final ByteBuffer page =
      ByteBuffer.allocateDirect(2 * PAGE).alignedSlice(PAGE).slice(0, PAGE).put(7, (byte) 1);
  private final CompletableFuture<Boolean> written = new CompletableFuture<>();

  @TempDir Path directory;
  private DiskLoop.Group loop;
  private ExtentFile file;

  @BeforeEach
  void open() throws Exception {
    assumeTrue(Epoll.isAvailable());
    assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(directory).type()));
    file = new SystemFiles().openInPlace(Files.write(directory.resolve("log"), new byte[2 * PAGE]));
    loop =
        new DiskLoop.Group(1, new DefaultThreadFactory("test", true), EpollIoHandler.newFactory());
    assumeTrue(
        loop.submit(() -> AioQueue.ofThisThread() != null).get(),
        "the system allows asynchronous I/O");
  }

  @AfterEach
  void close() throws Exception {
    if (loop != null) {
      loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).sync();
      file.close();
    }
  }

  @Test
  void aWriteReachesItsPlace() throws Exception {
    write(PAGE, () -> {});

    assertThat(written).succeedsWithin(LIMIT).isEqualTo(true);
    assertThat(Files.readAllBytes(directory.resolve("log"))[PAGE + 7]).isEqualTo((byte) 1);
  }

  @Test
  void aWriteThatTheKernelRefusesIsToBeRepeated() {
    write(-PAGE, () -> {});

    assertThat(written).succeedsWithin(LIMIT).isEqualTo(false);
  }

  @Test
  void aWriteThatEndsWithAHarmlessErrorIsToBeRepeated() {
    write(1, () -> {}); // The kernel takes it, and then finds it unaligned.

    assertThat(written).succeedsWithin(LIMIT).isEqualTo(false);
  }

  @Test
  void aWriteThatEndsWithAnotherErrorFails() throws Exception {
    assumeTrue(Files.getFileStore(directory).type().equals("ext4"), "files have a largest size");

    write(1L << 62, () -> {});

    assertThat(written)
        .failsWithin(LIMIT)
        .withThrowableThat()
        .havingRootCause()
        .isInstanceOf(IOException.class)
        .withMessageStartingWith("[27]"); // EFBIG
  }

  @Test
  void aFileThatIsWrittenThroughTheCacheTakesNone() throws Exception {
    file.close();
    file = new SystemFiles().open(directory.resolve("log"));

    write(PAGE, () -> {});

    assertThat(written).succeedsWithin(LIMIT).isEqualTo(false);
  }

  @Test
  void aFileSystemThatIsNotKnownToSyncThemTakesNone() throws Exception {
    Path memory = Path.of("/dev/shm");
    assumeTrue(Files.isWritable(memory));
    Path log = Files.write(Files.createTempFile(memory, "log", ""), new byte[2 * PAGE]);
    try {
      file.close();
      file = new SystemFiles().openInPlace(log);

      write(PAGE, () -> {});

      assertThat(written).succeedsWithin(LIMIT).isEqualTo(false);
    } finally {
      Files.delete(log);
    }
  }

  @Test
  void aWriteEndsWhileItsLoopIsBlocked() {
    CompletableFuture<Void> hang = new CompletableFuture<>();
    try {
      write(PAGE, hang::join);

      assertThat(written).succeedsWithin(LIMIT).isEqualTo(true);
    } finally {
      hang.complete(null);
    }
  }

  @Test
  void aWriteEndsAlthoughItsLoopEndsFirst() {
    write(PAGE, () -> loop.shutdownGracefully(0, 1, TimeUnit.MINUTES));

    assertThat(written).succeedsWithin(LIMIT).isEqualTo(true);
  }

  /**
   * @param then runs on the loop, before that looks for the end of the write
   */
  private void write(long position, Runnable then) {
    LoopDiskCalls.Call call =
        new LoopDiskCalls.Call() {
          @Override
          public void run() {
            file.beginDurableWrite(page, position)
                .whenComplete(
                    (isWritten, failure) -> {
                      if (failure == null) {
                        written.complete(isWritten);
                      } else {
                        written.completeExceptionally(failure);
                      }
                    });
          }

          @Override
          public void leftBehind() {}

          @Override
          public void ended(boolean wasLeftBehind) {
            then.run();
          }
        };
    loop.execute(() -> LoopDiskCalls.ofThisThread().add(call));
  }
}
