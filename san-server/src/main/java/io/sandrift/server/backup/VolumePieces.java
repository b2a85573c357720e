package io.sandrift.server.backup;

import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.transfer.PieceDevice;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import java.util.function.LongFunction;

/**
 * Reads and writes a volume or a snapshot in the backup format's pieces of 1 MiB, through an
 * internal login of this server. An I/O that may succeed after a new login throws {@link
 * CatalogException}.
 */
final class VolumePieces implements PieceDevice, AutoCloseable {

  private final VolumeIo io;
  private final Volume volume;
  private final boolean isOverwritten;

  VolumePieces(InternalDisks.Disk disk, Volume volume) {
    this(disk, volume, false);
  }

  /**
   * @param isOverwritten whether a piece with a disk error reads as zeros, so that a restore
   *     replaces it
   */
  VolumePieces(InternalDisks.Disk disk, Volume volume, boolean isOverwritten) {
    this.isOverwritten = isOverwritten;
    this.io = new VolumeIo(disk, volume, BackupException::conflict);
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
    if (!VolumeIo.await(io.read(offset, content, length(piece))) && !isOverwritten) {
      throw io.diskError(offset);
    }
    return content;
  }

  @Override
  public void write(long piece, byte[] content) {
    VolumeIo.await(io.write(piece * Repository.PIECE_BYTES, content, 0, length(piece)));
  }

  @Override
  public void zero(long piece) {
    VolumeIo.await(io.zero(piece * Repository.PIECE_BYTES, length(piece)));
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

  @Override
  public void close() {
    io.close();
  }
}
