package io.sandrift.server.store.unit;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The blocks of one compressed frame that the disk can't read, and that a decompression needs. It
 * fetches them from the {@link OtherCopies}.
 *
 * <p>Hosts may write meanwhile, and this copy may be out of sync. So a fetched block is taken only
 * if it matches the checksum of the unreadable one. If it doesn't, or that checksum is unreadable
 * too, the block may be left behind as damaged, but only if the other copies have just returned a
 * good block for every view that shows it. The resync or the next repair then brings those.
 *
 * @param layers of the stripe unit, as they were when the frame was read
 * @param checksums of the blocks, by their offsets in the stripe unit
 */
public record UnreadableBlocks(
    long unit, int grain, UnitLayers layers, Map<Integer, Long> checksums) {
  private static final int SECTORS_IN_BLOCK = BlockMasks.BYTES / ReadableSectors.BYTES;

  /**
   * Returns the blocks that were found, by their offsets. The others may be left behind.
   *
   * @throws IoStatusException if this copy may have the only good version of a block
   */
  Map<Integer, ByteBuffer> fetchFrom(OtherCopies copies) throws IoStatusException {
    OtherCopies.Views views = copies.views();
    // A snapshot that this server doesn't know yet may show any block.
    if (views.byNumber().isEmpty() || layers.hasNumberAbove(views.number())) {
      throw refusal();
    }
    Map<Integer, ByteBuffer> found = new HashMap<>();
    Set<Integer> lostElsewhere = new HashSet<>();
    for (Map.Entry<Long, View> view : views.byNumber().entrySet()) {
      List<Integer> wanted = shownIn(view.getValue());
      wanted.removeAll(found.keySet());
      if (wanted.isEmpty()) {
        continue;
      }
      ReadableSectors theirs = copies.read(view.getKey(), unit, grain);
      if (theirs == null) {
        throw refusal();
      }
      for (int offset : wanted) {
        int first = offset % BlockMasks.GRAIN_BYTES / ReadableSectors.BYTES;
        if (!theirs.flawed().get(first, first + SECTORS_IN_BLOCK).isEmpty()) {
          lostElsewhere.add(offset);
        } else if (isSameVersion(offset, theirs.block(first))) {
          found.put(offset, theirs.block(first));
        }
      }
    }
    if (!found.keySet().containsAll(lostElsewhere)) {
      throw refusal();
    }
    return found;
  }

  private List<Integer> shownIn(View view) {
    ResolvedUnit map = ResolvedUnit.of(layers, view);
    List<Integer> offsets = new ArrayList<>(checksums.keySet());
    offsets.removeIf(offset -> map.slotAt(offset) != Patch.MAIN);
    return offsets;
  }

  private boolean isSameVersion(int offset, ByteBuffer block) {
    long checksum = checksums.getOrDefault(offset, BlockChecksum.NONE);
    return !BlockChecksum.isVoid(checksum)
        && BlockChecksum.lostSectors(checksum, BlockChecksum.crc(block, 0)) == 0;
  }

  private static IoStatusException refusal() {
    return new IoStatusException(IoStatus.MEDIUM_ERROR);
  }
}
