package io.sandrift.server.hosting.fencing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.load.membership.ServerId;

/**
 * The ZooKeeper record of the latest login of a nexus (an iSCSI session's identity). It says which
 * server served the login, and whether the login was declared lost.
 *
 * @param server where the nexus logged in last
 * @param isLost whether the login was revoked by a process other than the one that served it
 */
record LoginRecord(ServerId server, boolean isLost) {

  private static final String LOST = " lost";

  static LoginRecord decode(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return new LoginRecord(new ServerId(text.replace(LOST, "")), text.endsWith(LOST));
  }

  /** The znode's content for a lost login. Writing it takes the nexus's next epoch. */
  byte[] encodeAsLost() {
    return (server.value() + LOST).getBytes(UTF_8);
  }
}
