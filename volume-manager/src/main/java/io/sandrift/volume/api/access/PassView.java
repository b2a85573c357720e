package io.sandrift.volume.api.access;

import java.time.Instant;

/**
 * A temporary CHAP login, with which one command copies a volume.
 *
 * @param user CHAP name
 * @param secret shown this once
 * @param expires for logins; a session that is there stays
 */
public record PassView(String initiator, String user, String secret, Instant expires) {

  @Override
  public String toString() {
    return "pass of " + initiator;
  }
}
