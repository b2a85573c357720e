package io.sandrift.server.store.file;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A file layer for tests that simulates a crash of the process between any two changes, or a disk
 * that fills up in the middle of a write.
 */
public final class CrashingFiles implements FileLayer {

  public interface Work {
    void run() throws IOException;
  }

  private static final class Death extends Error {
    private static final long serialVersionUID = 1;
  }

  private final FileLayer files;
  private int changesLeft = Integer.MAX_VALUE;
  private int shortBytes = -1;

  public CrashingFiles(FileLayer files) {
    this.files = files;
  }

  /** Returns whether the work has ended before. */
  public boolean dieAfter(int changes, Work work) throws IOException {
    changesLeft = changes;
    try {
      work.run();
      return true;
    } catch (Death e) {
      return false;
    } finally {
      changesLeft = Integer.MAX_VALUE;
    }
  }

  /** The next one to an extent file. */
  public void endNextWriteAfter(int bytes) {
    shortBytes = bytes;
  }

  @Override
  public long length(Path path) throws IOException {
    return files.length(path);
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return files.usableBytes(directory);
  }

  @Override
  public ExtentFile open(Path path) throws IOException {
    ExtentFile file = files.open(path);
    return new ExtentFile() {
      @Override
      public void write(ByteBuffer source, long position) throws IOException {
        change();
        if (shortBytes >= 0 && path.getFileName().toString().startsWith("extents")) {
          file.write(source.limit(source.position() + shortBytes), position);
          shortBytes = -1;
          throw new IOException("No space left on device");
        }
        file.write(source, position);
      }

      @Override
      public boolean punch(long position, long length) throws IOException {
        change();
        return file.punch(position, length);
      }

      @Override
      public void sync() throws IOException {
        change();
        file.sync();
      }

      @Override
      public void truncate(long size) throws IOException {
        change();
        file.truncate(size);
      }

      @Override
      public void read(ByteBuffer destination, long position) throws IOException {
        file.read(destination, position);
      }

      @Override
      public boolean isSolid(long position, long length) throws IOException {
        return file.isSolid(position, length);
      }

      @Override
      public boolean isHole(long position, long length) throws IOException {
        return file.isHole(position, length);
      }

      @Override
      public long size() throws IOException {
        return file.size();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  private void change() {
    if (changesLeft-- <= 0) {
      throw new Death();
    }
  }
}
