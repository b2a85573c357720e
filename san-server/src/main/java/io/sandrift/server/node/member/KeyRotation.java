package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;

/**
 * The state of a rotation of the cluster's certificate authority, stored in ZooKeeper while it is
 * in progress. All machines finish each step before the next begins, so any two always accept each
 * other's certificates.
 *
 * @param oldCertificate that of the authority that is replaced
 */
public record KeyRotation(Step step, String oldCertificate, MachineKeys.Authority next) {

  public static final String KEY = "rotation";

  /** The steps, in order. */
  public enum Step {
    /** Both authorities are trusted. */
    TRUST,
    /** Each machine has a certificate from the new one. */
    REISSUE,
    /** Only the new one is trusted. */
    DISTRUST
  }

  public static ZnodeTable<KeyRotation> table(CuratorFramework zookeeper) {
    return RosterZnodes.table(zookeeper, KEY, KeyRotation.class);
  }

  /** Returns empty after the last step. */
  public Optional<KeyRotation> advanced() {
    return switch (step) {
      case TRUST -> Optional.of(new KeyRotation(Step.REISSUE, oldCertificate, next));
      case REISSUE -> Optional.of(new KeyRotation(Step.DISTRUST, oldCertificate, next));
      case DISTRUST -> Optional.empty();
    };
  }

  /** What a member reports when it has done this step. */
  public String progressMarker() {
    return step + " " + Secrets.sha256(next.certificate().getBytes(StandardCharsets.US_ASCII));
  }

  /** Does this step on one machine. May be repeated. */
  void apply(ClusterDirectory directory, MachineKeys keys, MachineState state)
      throws IOException, GeneralSecurityException {
    if (step != Step.TRUST) {
      directory.write(directory.authority(), next.signer());
      keys.renewIfDue(state);
    }
    directory.write(
        directory.trusted(), next.certificate() + (step == Step.DISTRUST ? "" : oldCertificate));
  }
}
