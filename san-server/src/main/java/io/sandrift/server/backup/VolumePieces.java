package io.sandrift.server.backup;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.transfer.PieceDevice;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Reads and writes a volume or a snapshot in the backup format's pieces of 1 MiB, through an
 * internal login of this server. An I/O that may succeed after a new login throws {@link
 * CatalogException}.
 */
final class VolumePieces implements PieceDevice, AutoCloseable {

  private final InternalDisks.Disk disk;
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
    this.disk = disk;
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
    int length = length(piece);
    ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(length, length);
    try {
      IoStatus status =
          await(
              done -> disk.device().read(piece * Repository.PIECE_BYTES, buffer, 0, length, done));
      if (!isOverwritten || status != IoStatus.MEDIUM_ERROR) {
        require(piece, status);
        buffer.getBytes(0, content, 0, length);
      }
      return content;
    } finally {
      buffer.release();
    }
  }

  @Override
  public void write(long piece, byte[] content) {
    int length = length(piece);
    ByteBuf buffer =
        ByteBufAllocator.DEFAULT.directBuffer(length, length).writeBytes(content, 0, length);
    try {
      perform(
          piece,
          done -> disk.device().write(piece * Repository.PIECE_BYTES, buffer, 0, length, done));
    } finally {
      buffer.release();
    }
  }

  @Override
  public void zero(long piece) {
    perform(piece, done -> disk.device().zero(piece * Repository.PIECE_BYTES, length(piece), done));
  }

  @Override
  public void flush() {
    perform(0, disk.device()::flush);
  }

  private int length(long piece) {
    long rest = disk.device().length() - piece * Repository.PIECE_BYTES;
    if (rest <= 0) {
      throw BackupException.conflict(
          "the backup has data beyond the end of volume '" + volume.name() + "'");
    }
    return (int) Math.min(Repository.PIECE_BYTES, rest);
  }

  private void perform(long piece, Consumer<IoCompletion> io) {
    require(piece, await(io));
  }

  private static IoStatus await(Consumer<IoCompletion> io) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    io.accept(ended::complete);
    return ended.join();
  }

  private void require(long piece, IoStatus status) {
    switch (status) {
      case OK -> {}
      case NO_SPACE ->
          throw BackupException.conflict(
              "the servers have no space left for volume '" + volume.name() + "'");
      case MEDIUM_ERROR ->
          throw BackupException.conflict(
              "volume '%s' has a disk error near byte %d; see 'sandrift cluster status'"
                  .formatted(volume.name(), piece * Repository.PIECE_BYTES));
      default ->
          throw new UnavailableException(
              "volume '" + volume.name() + "' doesn't answer (" + status + ")");
    }
  }

  @Override
  public void close() {
    disk.release().run();
  }
}
