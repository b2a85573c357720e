package io.sandrift.server.hosting.fencing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.load.membership.ServerId;

/**
 * What a nexus's znode holds.
 *
 * @param server where the nexus logged in last
 * @param isLost whether that login was ended without the process that served it
 */
record LoginRecord(ServerId server, boolean isLost) {

  private static final String LOST = " lost";

  static LoginRecord decode(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return new LoginRecord(new ServerId(text.replace(LOST, "")), text.endsWith(LOST));
  }

  /** What the znode holds once the login is lost. To write it takes the nexus's next epoch. */
  byte[] encodeAsLost() {
    return (server.value() + LOST).getBytes(UTF_8);
  }
}
