package io.sandrift.volume.backup;

import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.transfer.PieceDevice;
import io.sandrift.volume.backup.transfer.PieceRanges;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A sparse volume in memory. */
public final class MemoryPieces implements PieceDevice {

  public final SortedMap<Long, byte[]> pieces = new ConcurrentSkipListMap<>();

  @Override
  public byte[] read(long piece) {
    byte[] content = pieces.get(piece);
    return content == null ? new byte[Repository.PIECE_BYTES] : content;
  }

  @Override
  public void write(long piece, byte[] content) {
    pieces.put(piece, content);
  }

  @Override
  public void zero(long piece) {
    pieces.remove(piece);
  }

  @Override
  public void flush() {}

  public Selection allocated() {
    return (from, each) ->
        List.copyOf(pieces.tailMap(from).keySet())
            .forEach(piece -> each.accept(new PieceRanges.Range(piece, piece + 1)));
  }
}
