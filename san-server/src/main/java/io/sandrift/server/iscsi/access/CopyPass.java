package io.sandrift.server.iscsi.access;

import java.time.Instant;

/**
 * Temporary iSCSI credentials with which an administrator's command copies a volume, regardless of
 * the volume's access list.
 *
 * @param initiator the name to log in under
 * @param user the CHAP name
 * @param secret the CHAP secret
 * @param expires when the pass stops working for logins; existing sessions stay while the issuer's
 *     token works
 */
public record CopyPass(String initiator, String user, String secret, Instant expires) {

  @Override
  public String toString() {
    return "pass of " + initiator + " until " + expires;
  }
}
