package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.RosterException;
import io.sandrift.load.task.Worker;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.PemFiles;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.node.setup.ZooKeeperAccess;
import io.sandrift.volume.catalog.CatalogException;
import java.io.IOException;
import java.net.BindException;
import java.net.SocketException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.security.sasl.SaslException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this machine's ZooKeeper member, together with the join listener and certificate renewal. It
 * has a process to itself, because ZooKeeper's settings are global to a JVM. It needs no graceful
 * shutdown: ZooKeeper syncs every change before it answers.
 */
public final class MemberProcess {

  private static final Logger LOG = LoggerFactory.getLogger(MemberProcess.class);
  private static final Duration SESSION = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final ClusterDirectory directory;
  private final MachineState state;
  private final MachineProfile profile;
  private final Duration replaceAfter;
  private final MachineKeys keys;
  private final RestoreGuard guard;
  private final CatchUps catchUps;

  private volatile @Nullable QuorumPeer peer;
  private volatile boolean isRemoved;

  /** Confined to the thread {@code member}. */
  private String lastStatus = "";

  /**
   * @param replaceAfter how long a voter may be away before an observer replaces it
   */
  public MemberProcess(
      ClusterDirectory directory,
      MachineState state,
      MachineProfile profile,
      Duration replaceAfter) {
    this.directory = directory;
    this.state = state;
    this.profile = profile;
    this.replaceAfter = replaceAfter;
    this.keys = new MachineKeys(directory, InstantSource.system());
    this.catchUps = new CatchUps(System::nanoTime);
    this.guard = new RestoreGuard(directory, state.machine());
  }

  /**
   * Runs the member. Returns when the machine has been removed, and its keys are erased.
   *
   * @throws SetupException if the member can't start, or has stopped
   */
  public void run() throws SetupException {
    Machine self = state.machine();
    try (FileChannel lock =
        FileChannel.open(
            directory.path().resolve("zookeeper.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw new SetupException("the ZooKeeper member of " + directory.path() + " runs already");
      }
      // An older version's killed renewal may have left the authority's key in such a file.
      directory.deleteMatching("keytool-\\d+\\.p12(\\.new)?");
      keys.renewIfDue(state);
      serve();
      if (guard.dropOutdatedData()) {
        throw new SetupException(
            "the ZooKeeper member has set aside its outdated data; start it again");
      }
      if (!isRemoved) {
        throw new SetupException("the ZooKeeper member has stopped; the lines above say why");
      }
      directory.save(state.at(MachineState.Stage.REMOVED));
      directory.erase();
      LOG.info("Machine {} was removed from the cluster; its keys are erased", self.name());
    } catch (BindException e) {
      throw new SetupException(
          "the ZooKeeper member can't listen at %s (%s). If this machine's address has changed, run 'sandrift cluster address'; if it is a clone, 'sandrift cluster reset --force'"
              .formatted(self.address(), e.getMessage()),
          e);
    } catch (IOException | GeneralSecurityException e) {
      throw new SetupException(
          "the ZooKeeper member at %s, in %s, can't run: %s"
              .formatted(self.address(), directory.path(), e),
          e);
    }
  }

  private void serve() throws SetupException, IOException, GeneralSecurityException {
    Ensemble local = ZooKeeperAccess.ofMachine(directory, state.machine(), null);
    // Only a super user may change the configuration.
    System.setProperty(
        "zookeeper.X509AuthenticationProvider.superUser", "CN=" + state.machine().name());
    SSLContext tls = PemFiles.mutualContext(directory.certificate(), directory.trusted());
    Duration renewalPause =
        Collections.min(
            List.of(state.cluster().certificateLifetime().dividedBy(60), Duration.ofMinutes(10)));
    try (CuratorFramework client = local.client(SESSION);
        JoinListener joins =
            new JoinListener(
                state.machine().address(),
                tls,
                new JoinRequestHandler(client, state, keys, InstantSource.system())::answer,
                this::onLeaderConfiguration);
        AbsentMemberNotifier absent = new AbsentMemberNotifier(tls);
        Worker renewals = new Worker("certificate");
        Worker transfers = new Worker("catch-up");
        Worker thread = new Worker("member")) {
      ClusterEndpointsSync site = new ClusterEndpointsSync(directory, state, profile, keys, client);
      MemberMaintenance rounds =
          new MemberMaintenance(directory, site, keys, client, absent, replaceAfter);
      joins.start();
      guard.listen(joins::hasConnections);
      guard.dropOutdatedData();
      Path configuration = MemberConfiguration.write(directory, state);
      client.start();
      renewals.every(renewalPause, () -> renew(site.state()));
      transfers.every(PAUSE, catchUps::poll);
      thread.every(PAUSE, () -> runMaintenance(client, rounds));
      runZooKeeper(configuration);
    }
  }

  private void onLeaderConfiguration(QuorumConfiguration leaders) {
    QuorumPeer now = peer;
    guard.onLeaderConfiguration(
        leaders, now != null && now.getPeerState() == QuorumPeer.ServerState.LEADING);
  }

  private void runZooKeeper(Path configuration) throws IOException, SetupException {
    try {
      new Launcher().run(configuration);
    } catch (Exception e) {
      QuorumPeer failed = peer;
      boolean isDamage =
          e.getCause() instanceof IOException
              && failed != null
              && failed.getQuorumCnxManager() == null
              && !(e.getCause() instanceof SocketException);
      if (isDamage && othersHaveMajority()) {
        directory.setMemberDataAside();
        throw new SetupException(
            "the member's data can't be read (%s), and are set aside; its next start copies them from the others"
                .formatted(e.getCause()),
            e);
      }
      throw new IOException(e.getCause() == null ? e : e.getCause());
    }
  }

  private boolean othersHaveMajority() throws SetupException {
    Machine self = state.machine();
    try (CuratorFramework client =
        ZooKeeperAccess.ofMachine(directory, self, () -> directory.otherMembers(self))
            .client(SESSION)) {
      client.start();
      return client.blockUntilConnected(30, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void renew(MachineState now) {
    try {
      if (keys.renewIfDue(now)) {
        LOG.info("The certificate is renewed, until {}", keys.certificateEnd());
      }
    } catch (IOException | GeneralSecurityException e) {
      LOG.error("The certificate can't be renewed: {}", e.toString());
    }
  }

  private void runMaintenance(CuratorFramework client, MemberMaintenance rounds) {
    QuorumPeer now = peer;
    if (now != null && now.isAlive() && guard.isOutdated()) {
      now.shutdown();
      return;
    }
    if (now == null || !client.getZookeeperClient().isConnected()) {
      rounds.pause();
      logStatus("waits for a majority of the voters");
      return;
    }
    try {
      QuorumPeer.ServerState role = now.getPeerState();
      if (rounds.run(role == QuorumPeer.ServerState.LEADING, catchUps.progress())) {
        logStatus("is " + role.toString().toLowerCase(Locale.ROOT));
      } else {
        isRemoved = true;
        now.shutdown();
      }
    } catch (IOException | GeneralSecurityException | RosterException | CatalogException e) {
      logStatus("will try again: " + e.getMessage());
    }
  }

  private void logStatus(String status) {
    if (!status.equals(lastStatus)) {
      lastStatus = status;
      LOG.info("Member {} ({}) {}", state.machine().number(), state.machine().name(), status);
    }
  }

  /** Starts ZooKeeper as its own main class does, and gives access to the quorum peer. */
  private final class Launcher extends QuorumPeerMain {

    void run(Path configuration) throws Exception {
      initializeAndRun(new String[] {configuration.toString()});
    }

    @Override
    protected QuorumPeer getQuorumPeer() throws SaslException {
      QuorumPeer made = new MemberPeer(catchUps);
      peer = made;
      return made;
    }
  }
}
