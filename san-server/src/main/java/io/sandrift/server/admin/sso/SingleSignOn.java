package io.sandrift.server.admin.sso;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.SignInTokens;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.volume.api.sso.SsoView;
import io.sandrift.volume.catalog.CatalogException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Single sign-on as a server holds it: its tables, its routes, and the thread {@code sso} that
 * checks the provider and deletes expired sign-ins. Safe for all threads.
 */
public final class SingleSignOn implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SingleSignOn.class);
  private static final Duration PROVIDER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

  /** The result of a check, which says nothing about another client's provider. */
  private record Checked(SsoSettings.Client client, SsoView.Check result) {}

  private final ServerId self;
  private final SsoTables tables;
  private final SecretCipher cipher;
  private final CheckedClock clock;
  private final ProviderHttp http = new ProviderHttp(PROVIDER_TIMEOUT);
  private final Worker worker = new Worker("sso");
  private volatile @Nullable Checked checked;

  public SingleSignOn(
      ServerId self, CuratorFramework zookeeper, byte[] clusterSecret, CheckedClock clock) {
    this.self = self;
    this.tables = new SsoTables(zookeeper, clock);
    this.cipher = new SecretCipher(clusterSecret);
    this.clock = clock;
  }

  /** Waits neither for ZooKeeper nor for the provider. */
  public void start() {
    tables.onSettingsChange(() -> worker.offer(this::checkProvider));
    tables.start();
    worker.every(CHECK_INTERVAL, this::checkProvider);
    worker.every(CHECK_INTERVAL, this::deleteEnded);
  }

  public SignInTokens tokens() {
    return tables;
  }

  /**
   * @param adminUrls the addresses of the cluster's admin API
   */
  public List<AdminResource> resources(
      Supplier<List<String>> adminUrls, ZooKeeperStatus zookeeper, AuditTrail audit) {
    SignInFlows flows = new SignInFlows(tables, this::provider, cipher, clock);
    return List.of(
        new SsoResource(this, tables, cipher, adminUrls, zookeeper),
        new LoginResource(flows, tables, zookeeper, audit, self, clock));
  }

  /** The alert, if this server can't use the provider. */
  public Optional<Finding> finding() {
    return tables
        .settings()
        .flatMap(this::lastCheck)
        .map(SsoView.Check::error)
        .map(
            error ->
                new Finding(
                    AlertType.SSO_PROVIDER_FAILING,
                    "nobody can sign in at server %s, but tokens keep working: %s"
                        .formatted(self, error)));
  }

  Optional<SsoView.Check> lastCheck(SsoSettings settings) {
    return Optional.ofNullable(checked)
        .filter(last -> last.client().equals(settings.client()))
        .map(Checked::result);
  }

  Provider provider(SsoSettings settings) {
    return new Provider(http, cipher, settings);
  }

  void checkProvider() {
    SsoSettings settings = tables.settings().orElse(null);
    if (settings == null) {
      checked = null;
      return;
    }
    String error = null;
    try {
      provider(settings).check();
    } catch (Problem problem) {
      error = problem.getMessage();
    }
    Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    checked = new Checked(settings.client(), new SsoView.Check(self.value(), now, error));
  }

  void deleteEnded() {
    try {
      tables.deleteEnded();
    } catch (CatalogException e) {
      LOG.debug("Ended sign-ins are deleted later: {}", e.getMessage());
    }
  }

  @Override
  public void close() {
    tables.close();
    worker.close();
  }
}
