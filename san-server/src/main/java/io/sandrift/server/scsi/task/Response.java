package io.sandrift.server.scsi.task;

/**
 * The result of a SCSI command: its status and, with CHECK CONDITION, its sense data.
 *
 * @param sense sense data in fixed or descriptor format (SPC-4 clause 4.5), not to be changed;
 *     empty unless the status is CHECK CONDITION
 */
public record Response(ScsiStatus status, byte[] sense) {

  private static final byte[] NO_SENSE = {};

  /** Status GOOD. A shared instance, so that the common case allocates nothing. */
  public static final Response GOOD = new Response(ScsiStatus.GOOD, NO_SENSE);

  /**
   * Tells the transport to read the data again, into another buffer: a hung disk may still write
   * into this one. It equals no other response, since arrays are compared by identity.
   */
  public static final Response READ_AGAIN = new Response(ScsiStatus.BUSY, new byte[0]);

  /** A response without sense data. */
  public static Response of(ScsiStatus status) {
    return status == ScsiStatus.GOOD ? GOOD : new Response(status, NO_SENSE);
  }

  /** Whether the command succeeded (GOOD or CONDITION MET). */
  public boolean isSuccess() {
    return status == ScsiStatus.GOOD || status == ScsiStatus.CONDITION_MET;
  }

  /** Whether the storage failed the command, as opposed to refusing it or reporting a change. */
  public boolean isStorageFailure() {
    if (sense.length < 3) {
      return false;
    }
    boolean isDescriptorFormat = (sense[0] & 0x7f) >= 0x72;
    int key = sense[isDescriptorFormat ? 1 : 2] & 0x0f;
    return key == SenseKey.NOT_READY.wireValue()
        || key == SenseKey.MEDIUM_ERROR.wireValue()
        || key == SenseKey.ABORTED_COMMAND.wireValue();
  }
}
