package io.sandrift.deploy.images;

/**
 * A byte range of a volume.
 *
 * @param isZero whether the range is known to hold only zeros, so that it needn't be read
 */
public record Range(long offset, long length, boolean isZero) {

  long end() {
    return offset + length;
  }
}
