package io.sandrift.deploy.images;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;

/** A raw image file as the source or destination of a copy. Zeros are stored as holes. */
public final class ImageFile implements CopyEndpoint {

  private final FileHoles holes;
  private final FileChannel channel;
  private final long sizeBytes;
  private final boolean isRegular;

  /** Opens a file to be read. */
  public ImageFile(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      // Without this check, a directory would open, and report a size.
      throw new FileSystemException(file.toString(), null, "it is a directory");
    }
    this.channel = FileChannel.open(file, StandardOpenOption.READ);
    this.sizeBytes = channel.size();
    this.isRegular = Files.isRegularFile(file);
    this.holes = new FileHoles(file);
  }

  /**
   * Opens a file to be written.
   *
   * @param sizeBytes how long it will be
   */
  public ImageFile(Path file, long sizeBytes) throws IOException {
    this.channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    this.sizeBytes = sizeBytes;
    this.isRegular = Files.isRegularFile(file);
    this.holes = new FileHoles(file);
  }

  private ImageFile(ImageFile whole, long sizeBytes) {
    this.holes = whole.holes;
    this.channel = whole.channel;
    this.sizeBytes = sizeBytes;
    this.isRegular = whole.isRegular;
  }

  /** The same open file without its last bytes. */
  public ImageFile withoutLast(int bytes) {
    return new ImageFile(this, sizeBytes - bytes);
  }

  @Override
  public Ranges rangesFrom(long offset) {
    return new Ranges(offset, sizeBytes, at -> holes.at(at, sizeBytes));
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public int blockBytes() {
    return 1;
  }

  @Override
  public CompletableFuture<Void> read(long offset, ByteBuffer into) {
    try {
      ByteBuffer rest = into.duplicate();
      while (rest.hasRemaining()) {
        if (channel.read(rest, offset + rest.position() - into.position()) < 0) {
          throw new IOException("the file ends at " + channel.size() + " bytes");
        }
      }
      return CompletableFuture.completedFuture(null);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletableFuture<Void> write(long offset, ByteBuffer from) {
    try {
      ByteBuffer rest = from.duplicate();
      while (rest.hasRemaining()) {
        channel.write(rest, offset + rest.position() - from.position());
      }
      return CompletableFuture.completedFuture(null);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public boolean clearFrom(long offset) throws IOException {
    if (!isRegular) {
      return false;
    }
    channel.truncate(offset);
    if (offset < sizeBytes) {
      // Write the last byte, so that the file has its full length even if it ends with zeros.
      channel.write(ByteBuffer.allocate(1), sizeBytes - 1);
    }
    return true;
  }

  @Override
  public void flush() throws IOException {
    channel.force(true);
  }

  @Override
  public void close() throws IOException {
    holes.close();
    channel.close();
  }
}
