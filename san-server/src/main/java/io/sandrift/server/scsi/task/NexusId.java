package io.sandrift.server.scsi.task;

/**
 * An I_T nexus (SAM-5): one initiator port and one target port.
 *
 * @param initiatorPort the initiator port's iSCSI name, {@code <iSCSI name>,i,0x<ISID>} (RFC 7143
 *     clause 4.4.6), the name in lower case and the ISID as 12 lower-case hexadecimal digits, which
 *     is also its TransportID for persistent reservations (SPC-4 clause 7.6.4.6)
 * @param relativeTargetPort the target port's relative identifier, 1 to 65535: its portal group tag
 */
public record NexusId(String initiatorPort, int relativeTargetPort) {

  /** The target port that a single-path volume has at all servers. */
  public static final int COMMON_TARGET_PORT = 1;

  /**
   * Whether what an initiator port has done at that target port counts for this nexus. The common
   * port stands for every server's own port, and the other way round, so that a host keeps its
   * registration when its volume is switched to or from multipath.
   */
  public boolean continues(String otherInitiatorPort, int otherTargetPort) {
    return (otherTargetPort == relativeTargetPort
            || otherTargetPort == COMMON_TARGET_PORT
            || relativeTargetPort == COMMON_TARGET_PORT)
        && otherInitiatorPort.equals(initiatorPort);
  }

  public boolean continues(NexusId other) {
    return continues(other.initiatorPort, other.relativeTargetPort);
  }

  /**
   * The name by which fencing distinguishes nexuses: the initiator port if the target has the same
   * port at all servers, and otherwise both ports.
   */
  public String name() {
    return relativeTargetPort == COMMON_TARGET_PORT
        ? initiatorPort
        : "%s,t,0x%04x".formatted(initiatorPort, relativeTargetPort);
  }

  public HostKind hostKind() {
    return HostKind.of(initiatorPort);
  }

  /** The initiator's iSCSI name, without the ISID. */
  public String initiatorName() {
    int comma = initiatorPort.indexOf(",i,0x");
    return comma < 0 ? initiatorPort : initiatorPort.substring(0, comma);
  }
}
