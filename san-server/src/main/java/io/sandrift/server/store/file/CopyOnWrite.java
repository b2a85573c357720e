package io.sandrift.server.store.file;

import java.util.Set;

/** Recognizes copy-on-write file systems, on which even an overwrite needs free space. */
public final class CopyOnWrite {
  private static final Set<String> TYPES = Set.of("btrfs", "zfs", "bcachefs", "nilfs2");

  private CopyOnWrite() {}

  /**
   * @param type as {@link java.nio.file.FileStore#type} gives it
   */
  public static boolean isUsedBy(String type) {
    return TYPES.contains(type);
  }
}
