package io.sandrift.server.node;

import io.sandrift.server.admin.cluster.CatalogRecoveryResource;
import io.sandrift.server.admin.cluster.OutdatedCatalogResource;
import io.sandrift.server.admin.cluster.SavedUsers;
import io.sandrift.server.admin.http.AdminServer;
import io.sandrift.server.admin.http.SignInTokens;
import io.sandrift.server.admin.monitoring.DashboardResource;
import io.sandrift.server.admin.monitoring.SupportResource;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.recovery.CatalogCheck;
import io.sandrift.server.recovery.rebuild.CatalogRebuild;
import io.sandrift.server.recovery.rebuild.SavedCatalogReport;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.CatalogException;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a starting server in recovery mode while the catalog in ZooKeeper is missing or outdated.
 * The server serves no volume, submits its saved copy of the catalog, and answers a reduced admin
 * API until the catalog is recovered.
 */
final class RecoveryWait {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryWait.class);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private RecoveryWait() {}

  /**
   * Returns when the server should start again from the beginning.
   *
   * @param stopping ends the wait
   * @throws SetupException if the server is stopped first
   */
  static void await(
      NodeSettings settings,
      StorageStage storage,
      CountDownLatch stopping,
      Clock clock,
      CloseableStack parts)
      throws SetupException {
    CatalogCheck.Result.OldCatalog found = storage.catalog().outdated().orElseThrow();
    String problem =
        found.reason()
            + ". No volume is served, and nothing is freed; start all servers, then run 'sandrift cluster recover'";
    try {
      CatalogCheck check = storage.catalog().check();
      SavedCatalogReport own =
          new SavedCatalogReport(storage.self(), found.isAhead(), check.counter(), check.saved());
      CatalogRebuild rebuild =
          new CatalogRebuild(
              storage.zookeeper(),
              own,
              found.reason(),
              StartupCatalogCheck.files(storage.directory()),
              clock);
      boolean isNeeded = isNeeded(rebuild);
      AdminServer admin =
          AdminSetup.start(
              settings,
              AdminSetup.address(settings),
              AdminSetup.audit(settings, storage.directory().audit()),
              storage.self().value(),
              new SavedUsers(own.catalog()),
              SignInTokens.NONE,
              List.of(
                  new CatalogRecoveryResource(rebuild),
                  new DashboardResource(),
                  new SupportResource(
                      NodeReporting.report(settings, storage.self(), List::of), clock),
                  new OutdatedCatalogResource(
                      storage.self(),
                      storage.ensemble().connectString(),
                      problem,
                      clock.instant())),
              parts);
      LOG.error(
          "{} --admin {}'",
          problem.substring(0, problem.length() - 1),
          settings.get(ServerSettings.ADMIN_ADDRESS).withPort(admin.port()));
      // The last pause gives the response to the recovery request time to be sent.
      while (!stopping.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
        if (!isNeeded) {
          return;
        }
        isNeeded = isNeeded(rebuild);
      }
    } catch (IOException e) {
      throw new SetupException(
          problem + "; but this server can't wait for that: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new SetupException("stopped while the catalog was still to be recovered");
  }

  private static boolean isNeeded(CatalogRebuild rebuild) {
    try {
      return rebuild.isNeeded();
    } catch (CatalogException e) {
      LOG.debug("ZooKeeper is asked again: {}", e.getMessage());
      return true;
    }
  }
}
