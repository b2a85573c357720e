package io.sandrift.server.mirroring.state;

import io.sandrift.volume.api.mirrors.MirrorView;
import java.util.List;

/**
 * How far a transfer or a verification has come in a mirror's volumes.
 *
 * @param volume the index of the volume that is being worked on
 * @param bytes how much was copied or compared
 * @param share an estimate of the work that is done, from 0 to 1
 */
public record Position(int volume, long offset, long bytes, double share) {

  public static final Position START = new Position(0, 0, 0, 0);

  /**
   * @param shownOffset the offset by which progress is shown
   * @param sizes those of all volumes
   */
  public Position advanced(
      int newVolume, long newOffset, long shownOffset, long moreBytes, List<Long> sizes) {
    double before = sizes.stream().limit(newVolume).mapToDouble(Long::doubleValue).sum();
    double all = sizes.stream().mapToDouble(Long::doubleValue).sum();
    return new Position(
        newVolume,
        newOffset,
        bytes + moreBytes,
        Math.min(1, Math.max(share, (before + shownOffset) / Math.max(1, all))));
  }

  public MirrorView.Progress view() {
    return new MirrorView.Progress(bytes, share);
  }
}
