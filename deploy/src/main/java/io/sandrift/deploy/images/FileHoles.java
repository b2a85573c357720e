package io.sandrift.deploy.images;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds the holes of a sparse file with lseek(2). Where that is not supported, it reports the whole
 * file as data.
 */
final class FileHoles implements AutoCloseable {

  private static final int NONE = -1;
  private static final int O_RDONLY = 0;
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;

  /** The error of SEEK_DATA when the rest of the file is a hole. */
  private static final int ENXIO = 6;

  /** Ranges are rounded to this, so that they are whole blocks of any disk. */
  private static final long GRAIN_BYTES = 64 << 10;

  private interface LibC extends Library {
    int open(String path, int flags) throws LastErrorException;

    long lseek(int descriptor, long offset, int whence) throws LastErrorException;

    int close(int descriptor);
  }

  /** Loaded at the first use. */
  private static final class Loaded {
    static final LibC C = Native.load(Platform.C_LIBRARY_NAME, LibC.class);
  }

  /** Stays open, so that a file which takes the name later isn't mistaken for this one. */
  private int descriptor = NONE;

  FileHoles(Path file) {
    try {
      if (Platform.isLinux() && Platform.is64Bit() && Files.isRegularFile(file)) {
        descriptor = Loaded.C.open(file.toString(), O_RDONLY);
      }
    } catch (LastErrorException | LinkageError e) {
      // The holes are then read like data, which is slower but correct.
    }
  }

  /** The hole at an offset, if there is one, and the data that follow it. */
  Ranges.Page at(long offset, long sizeBytes) {
    try {
      if (descriptor != NONE) {
        return seek(offset, sizeBytes);
      }
    } catch (LastErrorException e) {
      // The file system doesn't tell, or the file has become shorter, which reading reports.
    }
    return new Ranges.Page(List.of(new Range(offset, sizeBytes - offset, false)), sizeBytes);
  }

  @Override
  public void close() {
    if (descriptor != NONE) {
      Loaded.C.close(descriptor);
      descriptor = NONE;
    }
  }

  private Ranges.Page seek(long offset, long sizeBytes) {
    long data;
    try {
      data = Loaded.C.lseek(descriptor, offset, SEEK_DATA);
    } catch (LastErrorException e) {
      if (e.getErrorCode() != ENXIO) {
        throw e;
      }
      // The last bytes are read all the same: that fails if the file has become shorter.
      data = sizeBytes - 1;
    }
    long hole = Loaded.C.lseek(descriptor, data, SEEK_HOLE);
    long begin = Math.max(offset, data / GRAIN_BYTES * GRAIN_BYTES);
    long end = (Math.max(hole, data + 1) + GRAIN_BYTES - 1) / GRAIN_BYTES * GRAIN_BYTES;
    Range filled = new Range(begin, end - begin, false);
    return new Ranges.Page(
        begin > offset ? List.of(new Range(offset, begin - offset, true), filled) : List.of(filled),
        end);
  }
}
