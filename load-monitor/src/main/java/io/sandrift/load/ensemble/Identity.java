package io.sandrift.load.ensemble;

import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

/**
 * The ZooKeeper user and password that all processes of a cluster share.
 *
 * @param scheme the authentication scheme
 * @param user the user name, without a colon
 * @param password the password; never shown
 */
public record Identity(Scheme scheme, String user, String password) {

  /** ZooKeeper's password authentication schemes. */
  public enum Scheme {
    /** SASL with DIGEST-MD5: ZooKeeper knows its users, and the password isn't sent. */
    SASL,

    /**
     * ZooKeeper's own "digest" scheme: the password is sent, and access lists hold its hash, so
     * ZooKeeper needs no list of users.
     */
    DIGEST;

    /** The scheme's name in ZooKeeper's access lists. */
    String wireName() {
      return this == SASL ? "sasl" : "digest";
    }
  }

  public Identity {
    if (user.isEmpty() || user.indexOf(':') >= 0) {
      throw new IllegalArgumentException("user '" + user + "' is empty or has a colon");
    }
    if (password.isEmpty()) {
      throw new IllegalArgumentException("the password of user '" + user + "' is empty");
    }
  }

  /**
   * Returns an access list that gives this user all permissions on a znode, and other users none.
   */
  public List<ACL> exclusiveAcl() {
    // Not List.of, which throws when ZooKeeper calls contains(null).
    return Collections.singletonList(new ACL(Perms.ALL, new Id(scheme.wireName(), id())));
  }

  private String id() {
    if (scheme == Scheme.SASL) {
      return user;
    }
    try {
      return DigestAuthenticationProvider.generateDigest(user + ":" + password);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-1", e);
    }
  }

  /** The authentication data for the "digest" scheme. */
  byte[] authData() {
    return (user + ":" + password).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return scheme.wireName() + ":" + user;
  }
}
