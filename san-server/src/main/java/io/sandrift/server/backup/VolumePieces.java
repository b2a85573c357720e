package io.sandrift.server.backup;

import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.transfer.PieceDevice;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.Volume;
import java.util.function.LongFunction;

/** Presents a {@link VolumeIo} in the backup format's pieces of 1 MiB. */
final class VolumePieces implements PieceDevice {

  private final VolumeIo io;
  private final Volume volume;
  private final boolean isOverwritten;

  /**
   * @param isOverwritten whether a piece with a disk error reads as zeros, so that a restore
   *     replaces it
   */
  VolumePieces(VolumeIo io, Volume volume, boolean isOverwritten) {
    this.isOverwritten = isOverwritten;
    this.io = io;
    this.volume = volume;
  }

  /** Turns a list of changed bytes, which comes in pages, into pieces. */
  static Selection selection(LongFunction<ChangedRanges> pages) {
    return (from, each) -> {
      for (long offset = from * Repository.PIECE_BYTES; offset >= 0; ) {
        ChangedRanges page = pages.apply(offset);
        page.ranges()
            .forEach(
                range -> each.accept(PieceRanges.Range.ofBytes(range.offset(), range.length())));
        offset = page.next();
      }
    };
  }

  @Override
  public byte[] read(long piece) {
    byte[] content = new byte[Repository.PIECE_BYTES];
    long offset = piece * Repository.PIECE_BYTES;
    if (isOverwritten) {
      io.tryRead(offset, content, length(piece));
    } else {
      io.read(offset, content, length(piece));
    }
    return content;
  }

  @Override
  public void write(long piece, byte[] content) {
    io.write(piece * Repository.PIECE_BYTES, content, length(piece));
  }

  @Override
  public void zero(long piece) {
    io.zero(piece * Repository.PIECE_BYTES, length(piece));
  }

  @Override
  public void flush() {
    io.flush();
  }

  private int length(long piece) {
    long rest = io.sizeBytes() - piece * Repository.PIECE_BYTES;
    if (rest <= 0) {
      throw BackupException.conflict(
          "the backup has data beyond the end of volume '" + volume.name() + "'");
    }
    return (int) Math.min(Repository.PIECE_BYTES, rest);
  }
}
