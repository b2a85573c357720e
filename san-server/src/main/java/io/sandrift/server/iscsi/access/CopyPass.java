package io.sandrift.server.iscsi.access;

import java.time.Instant;

/**
 * What a command logs in with to copy a volume, whatever the volume's access list says.
 *
 * @param initiator the name to log in under
 * @param user the CHAP name
 * @param secret what proves it
 * @param expires when it is worthless; a session that is there by then stays
 */
public record CopyPass(String initiator, String user, String secret, Instant expires) {

  @Override
  public String toString() {
    return "pass of " + initiator + " until " + expires;
  }
}
