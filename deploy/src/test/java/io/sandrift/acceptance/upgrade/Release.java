package io.sandrift.acceptance.upgrade;

import java.nio.file.Path;

/**
 * The releases that have left an archive of a cluster of three servers, oldest first. {@link
 * ReleasedClusterWriter} makes an archive, and {@link ReleasedClusterIT} opens it.
 */
enum Release {
  /** The first commit that counts as 0.2. It has copies, snapshots, clones and export files. */
  EARLY_0_2("550c107"),

  /** It adds backup targets. */
  V0_2("0565cab"),
  V0_3("3984ff8"),
  V0_4("044ea54"),

  /** It adds the write log. */
  V0_5("54cebae"),
  V0_6("aace476"),

  /** It adds mirrors. */
  V0_7("7519d72"),

  /** It adds compression. */
  V0_8("d892db6");

  private final String commit;

  Release(String commit) {
    this.commit = commit;
  }

  /** The archive's path in the module {@code deploy}. */
  Path archive() {
    return Path.of("src/test/resources/released", commit + ".tar.zst");
  }

  boolean hasBackupTargets() {
    return compareTo(V0_2) >= 0;
  }

  boolean hasWriteLog() {
    return compareTo(V0_5) >= 0;
  }

  boolean hasMirrors() {
    return compareTo(V0_7) >= 0;
  }

  boolean hasCompression() {
    return compareTo(V0_8) >= 0;
  }
}
