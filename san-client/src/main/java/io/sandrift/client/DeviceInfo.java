package io.sandrift.client;

import io.sandrift.iscsi.text.SessionParameters;

/**
 * The identity, size and limits of an iSCSI device, and the parameters of its session.
 *
 * @param portal the session's current portal, host:port
 * @param vendor from the INQUIRY data, without trailing spaces, like product and revision
 * @param thin whether unused blocks take no space and can be deallocated
 * @param maxTransferBytes the longest single command that the device accepts, or 0 if it reports no
 *     limit
 * @param parameters the negotiated session parameters
 */
public record DeviceInfo(
    String portal,
    String targetName,
    String vendor,
    String product,
    String revision,
    String serial,
    long sizeBytes,
    int blockBytes,
    boolean thin,
    long maxTransferBytes,
    SessionParameters parameters) {

  /** Returns a copy with another portal, after the session has moved. */
  DeviceInfo at(String currentPortal) {
    return with(currentPortal, sizeBytes);
  }

  /** Returns a copy with another size, after the device has grown. */
  DeviceInfo withSize(long newSizeBytes) {
    return with(portal, newSizeBytes);
  }

  private DeviceInfo with(String itsPortal, long itsSizeBytes) {
    return new DeviceInfo(
        itsPortal,
        targetName,
        vendor,
        product,
        revision,
        serial,
        itsSizeBytes,
        blockBytes,
        thin,
        maxTransferBytes,
        parameters);
  }
}
