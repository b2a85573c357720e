package io.sandrift.deploy.images.format;

import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/**
 * Tells a qcow2 file from the raw image of a disk on which a host keeps a qcow2 image. Cloud images
 * are qcow2 files named {@code .img}, so the name doesn't tell.
 */
public final class Qcow2File {

  private static final int MIB = 1 << 20;
  private static final int MIN_CLUSTER_BITS = 9;
  private static final int MAX_CLUSTER_BITS = 21;

  /** Reference counts of 16 bits, which qemu-img writes by default. */
  private static final int USUAL_REFCOUNT_ORDER = 4;

  private Qcow2File() {}

  /**
   * Whether a file that begins like a qcow2 image is nothing else: the image uses its last cluster,
   * where a disk would have free space, and its length isn't in whole MiB, as a disk's is.
   */
  public static boolean isCertain(Path file) throws IOException {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      return in.length() % MIB != 0 && usesLastCluster(in);
    } catch (EOFException e) {
      return false;
    }
  }

  private static boolean usesLastCluster(RandomAccessFile in) throws IOException {
    int version = at(in, 4).readInt();
    int clusterBits = at(in, 20).readInt();
    if (clusterBits < MIN_CLUSTER_BITS
        || clusterBits > MAX_CLUSTER_BITS
        || (version >= 3 && at(in, 96).readInt() != USUAL_REFCOUNT_ORDER)) {
      return false;
    }
    long cluster = (in.length() - 1) >> clusterBits;
    long countsPerBlock = (1L << clusterBits) / Short.BYTES;
    long table = at(in, 48).readLong();
    long block = at(in, table + cluster / countsPerBlock * Long.BYTES).readLong();
    return block > 0 && at(in, block + cluster % countsPerBlock * Short.BYTES).readShort() != 0;
  }

  private static RandomAccessFile at(RandomAccessFile in, long offset) throws IOException {
    if (offset < 0 || offset >= in.length()) {
      throw new EOFException();
    }
    in.seek(offset);
    return in;
  }
}
