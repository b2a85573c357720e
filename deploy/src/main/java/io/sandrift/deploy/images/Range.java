package io.sandrift.deploy.images;

/**
 * A byte range of a volume.
 *
 * @param isZero whether they are known to be zeros, and needn't be read
 */
public record Range(long offset, long length, boolean isZero) {

  long end() {
    return offset + length;
  }
}
