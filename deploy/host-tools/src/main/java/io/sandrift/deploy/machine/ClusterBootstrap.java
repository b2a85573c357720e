package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.server.node.member.AddressMoves;
import io.sandrift.server.node.member.MachineKeys;
import io.sandrift.server.node.member.Secrets;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;

/**
 * Bootstraps a cluster: creates a certificate authority, and makes this machine the only member of
 * a new ZooKeeper ensemble.
 */
final class ClusterBootstrap {

  private ClusterBootstrap() {}

  /**
   * Stops the processes, writes all files, and starts the member. Continues an interrupted run.
   *
   * @param secretFile the server's {@code cluster.secret-file}, or empty
   */
  static EnsembleState run(LocalMachine local, MachineState state, String secretFile)
      throws IOException, GeneralSecurityException, SetupException {
    EmbeddedZooKeeperData embedded = new EmbeddedZooKeeperData(Path.of(state.dataDir()));
    if (state.stage() == MachineState.Stage.PREPARING) {
      prepare(local, state, embedded, secretFile);
    }
    EnsembleState ensemble = local.startMember(state);
    embedded.delete();
    local.directory.save(state.at(MachineState.Stage.MEMBER));
    return ensemble;
  }

  private static void prepare(
      LocalMachine local, MachineState state, EmbeddedZooKeeperData embedded, String secretFile)
      throws IOException, GeneralSecurityException {
    ClusterDirectory directory = local.directory;
    Machine self = state.machine();
    local.tell("Making keys.");
    MachineKeys.Authority authority = local.keys.newAuthority(state.names());
    String secret = secretFile.isEmpty() ? "" : Files.readString(Path.of(secretFile));
    local.stop();
    try (Closeable noServer = embedded.lock()) {
      // From here on, the server doesn't start until this is done.
      directory.save(state);
      local.keys.install(
          new MachineKeys.Shared(
              authority, embedded.password().orElseGet(() -> Secrets.random(24)), secret));
      local.keys.renewIfDue(state);
      directory.setMemberDataAside();
      AddressMoves.forget(directory);
      directory.saveMembers(List.of(new QuorumMember(self.number(), self.address(), true)));
      if (!self.witness()) {
        embedded.retire(directory);
        embedded.copyTo(directory);
        local.handOverDisks();
      }
      directory.save(state.at(MachineState.Stage.FOUNDING));
    }
  }
}
