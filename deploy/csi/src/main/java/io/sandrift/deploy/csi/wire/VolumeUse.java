package io.sandrift.deploy.csi.wire;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.linux.FileSystems;
import java.util.List;
import java.util.Locale;

/**
 * A parsed CSI volume capability: block or file system access, and the access mode.
 *
 * @param fileSystem empty for a raw block device, or to accept the one that exists
 * @param isShared whether several nodes use it at once
 * @param isForOnePod whether only one workload may use it
 */
public record VolumeUse(
    boolean isBlock,
    String fileSystem,
    List<String> mountFlags,
    boolean isShared,
    boolean isForOnePod,
    boolean isReadOnly) {

  private static final int SINGLE_NODE_READER = 2;
  private static final int MULTI_NODE_READER = 3;
  private static final int MULTI_NODE_MULTI_WRITER = 5;
  private static final int SINGLE_NODE_SINGLE_WRITER = 6;
  private static final int LAST_MODE = 7;

  /**
   * @throws CsiException if the capability is incomplete, or the driver doesn't offer it
   */
  public static VolumeUse of(Csi.VolumeCapability capability) {
    int mode = capability.getAccessMode().getMode();
    if (mode < 1 || mode > LAST_MODE || capability.hasBlock() == capability.hasMount()) {
      throw CsiException.invalid("the request has no complete volume capability");
    }
    VolumeUse use =
        new VolumeUse(
            capability.hasBlock(),
            capability.getMount().getFsType().toLowerCase(Locale.ROOT),
            capability.getMount().getMountFlagsList(),
            mode >= MULTI_NODE_READER && mode <= MULTI_NODE_MULTI_WRITER,
            mode == SINGLE_NODE_SINGLE_WRITER,
            mode == SINGLE_NODE_READER || mode == MULTI_NODE_READER);
    if (!use.isBlock && use.isShared && !use.isReadOnly) {
      throw CsiException.invalid(
          "ext4 and XFS break if several nodes mount them and one writes; use ReadWriteOnce, ReadOnlyMany, or volumeMode Block");
    }
    if (!use.fileSystem.isEmpty() && !FileSystems.TYPES.contains(use.fileSystem)) {
      throw CsiException.invalid("file system '" + use.fileSystem + "' is neither ext4 nor xfs");
    }
    return use;
  }
}
