package io.sandrift.iscsi.text;

/**
 * Limits on the text that is accepted from a peer.
 *
 * @param maxBytes of one whole text, over all the PDUs that its C bit links; RFC 7143 clause 6.1
 *     requires at least 8192
 * @param maxPairs in one whole text
 */
public record TextLimits(int maxBytes, int maxPairs) {

  /** The minimum that every implementation must accept, plus a margin. */
  public static final TextLimits DEFAULT = new TextLimits(16 * 1024, 128);

  public TextLimits {
    if (maxBytes < 1 || maxPairs < 1) {
      throw new IllegalArgumentException(
          "text limits are positive, not " + maxBytes + " bytes and " + maxPairs + " pairs");
    }
  }
}
