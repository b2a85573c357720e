package io.sandrift.iscsi.codec;

/**
 * A PDU that could not be read. The decoder passes it on in the PDU's place.
 *
 * @param header the 48 bytes of its basic header, to be sent back in a Reject
 */
public record PduFault(Kind kind, String detail, byte[] header) {

  /** The kind of fault. */
  public enum Kind {
    /** The opcode is not valid here. The PDU is skipped, and decoding continues. */
    UNKNOWN_OPCODE(false),
    /** A header field has an invalid value. The PDU is skipped, and decoding continues. */
    INVALID_FIELD(false),
    /** The data segment does not match its digest. The PDU is skipped, and decoding continues. */
    DATA_DIGEST(false),
    /**
     * The header does not match its digest, so the start of the next PDU is unknown. Decoding
     * stops.
     */
    HEADER_DIGEST(true),
    /** The data segment is longer than negotiated. Decoding stops. */
    TOO_LONG(true);

    private final boolean isFatal;

    Kind(boolean isFatal) {
      this.isFatal = isFatal;
    }

    /** Whether the connection is unusable after this fault. */
    public boolean isFatal() {
      return isFatal;
    }
  }
}
