package io.sandrift.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.volume.backup.format.ImmutableStore;
import io.sandrift.volume.backup.format.KnownVolumes;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.ObjectStore;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.target.TargetLocation;
import io.sandrift.volume.backup.target.VersionedStore;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Adds, opens and removes the cluster's backup targets (S3 buckets or directories), and encrypts
 * their credentials. Safe for all threads; blocks on ZooKeeper and the targets.
 */
public final class BackupTargets {

  private static final Topic<Probe, ProbeResult> PROBE =
      Topic.json("backup.probe", Probe.class, ProbeResult.class);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,28}[a-z0-9])?");

  /** What this cluster wants to do at a target. */
  public enum Use {
    /** Write, unless another cluster does. */
    WRITE_IF_FREE,
    READ_ONLY,
    TAKE_OVER
  }

  /** A target's secrets; each is empty if there is none. */
  public record Secrets(String accessKeyId, String secretAccessKey, String key) {

    @Override
    public String toString() {
      return "(hidden)";
    }
  }

  /** A target that was just added, and what the user should know of it. */
  public record Added(BackupTarget target, List<String> warnings) {}

  record Probe(BackupTarget target) {}

  record ProbeResult(String problem, boolean cannotDelete) {}

  private record Opened(String sealed, ObjectStore store, String key, KnownVolumes volumes) {}

  private final BackupContext host;
  private final BackupTables tables;
  private final SecretCipher cipher;
  private final PeerRpc rpc;
  private final Map<String, Opened> opened = new ConcurrentHashMap<>();

  /** By location, since a target may be added again at another. */
  private final Map<TargetLocation, TargetCalls> calls = new ConcurrentHashMap<>();

  BackupTargets(BackupContext host, BackupTables tables) {
    this.host = host;
    this.tables = tables;
    this.cipher = new SecretCipher(host.clusterSecret());
    this.rpc = new PeerRpc(host.calls());
  }

  void serveProbes(Worker threads) {
    rpc.serve(PROBE, (from, probe) -> threads.submit(() -> probe(probe.target())));
  }

  public List<BackupTarget> all() {
    return List.copyOf(tables.targets().cached().values());
  }

  public BackupTarget get(String name) {
    tables.sync();
    return Optional.of(name)
        .filter(NAME.asMatchPredicate())
        .flatMap(tables.targets()::read)
        .orElseThrow(
            () ->
                BackupException.notFound(
                    "there is no backup target '%s'; 'sandrift backup target list' shows all"
                        .formatted(Words.shortened(name, 60))));
  }

  BackupTarget writable(String name) {
    BackupTarget target = get(name);
    if (!target.writable()) {
      throw BackupException.conflict(
          "this cluster only reads target '%s'; if the cluster that wrote there is gone, add it again with --take-over"
              .formatted(name));
    }
    return target;
  }

  /** Adds a target, or renews its credentials or its use, once all servers can reach it. */
  public Added add(
      String name, TargetLocation typed, Secrets secrets, Use use, ImmutabilityOptions request) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a target's name is 1 to 30 lower-case letters, digits and inner hyphens");
    }
    if (typed.needsCredentials()
        && (secrets.accessKeyId().isEmpty() || secrets.secretAccessKey().isEmpty())) {
      throw new IllegalArgumentException("an S3 target needs an access key and its secret key");
    }
    TargetLocation location = typed.addressed(secrets.accessKeyId(), secrets.secretAccessKey());
    ObjectStore plain = location.open(secrets.accessKeyId(), secrets.secretAccessKey());
    Repository.Retry briefly = calls(location).interactive();
    ImmutableStore.Terms earlier =
        tables.targets().read(name).map(BackupTarget::locks).orElse(null);
    ImmutabilityOptions.Found locks = request.found(plain, earlier, briefly);
    ImmutableStore.Terms terms = locks.terms();
    ObjectStore store = view(plain, terms);
    Optional<Repository> found = Repository.find(store, secrets.key(), briefly);
    requireNoClash(name, found.map(Repository::id).orElse(""), use);
    if (found.isEmpty() && use == Use.READ_ONLY) {
      throw BackupException.notFound(
          "there are no backups at " + location.url() + locks.doubt().map("; "::concat).orElse(""));
    }
    Repository repository = found.orElseGet(() -> Repository.create(store, secrets.key(), briefly));
    boolean writes =
        use == Use.TAKE_OVER
            || (use == Use.WRITE_IF_FREE && List.of("", cluster()).contains(repository.writer()));
    if (writes
        && request.terms(Instant.EPOCH, earlier).seconds() > 0
        && plain instanceof VersionedStore versioned) {
      repository.run(() -> ImmutableStore.requireLocks(versioned, host.clock().instant()));
      terms = request.terms(briefly.call(() -> ImmutableStore.begin(versioned)), earlier);
    }
    BackupTarget target =
        new BackupTarget(
            name,
            location,
            repository.id(),
            !secrets.key().isEmpty(),
            writes,
            cipher.seal(new String(Json.bytes(secrets), UTF_8), purpose(repository.id())),
            "",
            terms);
    List<String> warnings = new ArrayList<>();
    if (requireReachable(target) && terms == null) {
      warnings.add("the credentials may not delete, so no space is freed there");
    }
    if (writes) {
      repository.claim(cluster());
      // Reading the claim also shows whether the bucket keeps versions.
      repository.requireWriter(cluster());
    }
    if (found.isPresent()) {
      repository.contents().warning().ifPresent(warnings::add);
    }
    if (view(plain, terms) instanceof ImmutableStore immutable) {
      warnings.addAll(request.warnings(immutable, writes, briefly));
    } else if (!plain.adviceOnVersions().isEmpty()) {
      locks.doubt().ifPresent(warnings::add);
      if (writes) {
        warnings.add(plain.adviceOnVersions());
      }
    }
    tables.targets().put(name, target);
    return new Added(target, warnings);
  }

  private static ObjectStore view(ObjectStore store, ImmutableStore.@Nullable Terms terms) {
    return terms != null && store instanceof VersionedStore versioned
        ? new ImmutableStore(versioned, terms)
        : store;
  }

  private void requireNoClash(String name, String repository, Use use) {
    for (BackupTarget other : all()) {
      boolean isSame = other.repository().equals(repository);
      if (other.name().equals(name) && !isSame) {
        throw BackupException.conflict(
            "target '%s' exists, and has other backups at %s; choose another name"
                .formatted(name, other.location().url()));
      }
      if (!other.name().equals(name) && isSame && use != Use.READ_ONLY) {
        throw BackupException.conflict(
            "these backups are known as target '" + other.name() + "' already");
      }
    }
  }

  /** Returns whether a server has found that it may not delete. */
  private boolean requireReachable(BackupTarget target) {
    List<ServerId> servers = host.membership().members().stream().map(Member::id).toList();
    Map<ServerId, ProbeResult> results =
        rpc.askAll(servers, PROBE, new Probe(target), PROBE_TIMEOUT).join();
    results.forEach(
        (server, result) -> {
          if (!result.problem().isEmpty()) {
            throw TargetException.refused(
                "server " + server + " can't use the target: " + result.problem());
          }
        });
    return results.values().stream().anyMatch(ProbeResult::cannotDelete);
  }

  private ProbeResult probe(BackupTarget target) {
    try {
      Repository repository = open(target);
      return new ProbeResult("", target.writable() && !repository.requireWritable());
    } catch (RuntimeException e) {
      FaultHandler.reportIfBug("Probing a backup target", e);
      return new ProbeResult(String.valueOf(e.getMessage()), false);
    }
  }

  /** Forgets a target. Its backups stay where they are. */
  public void remove(String name) {
    get(name);
    if (tables.schedules().cached().values().stream().anyMatch(each -> each.target().equals(name))
        || tables.standbys().cached().values().stream().anyMatch(each -> each.target().equals(name))
        || tables.unfinished().anyMatch(job -> job.order().target().equals(name))) {
      throw BackupException.conflict(
          "target '%s' has schedules, standby volumes or running jobs; 'sandrift backup status' shows them"
              .formatted(name));
    }
    tables
        .statuses()
        .cached()
        .forEach(
            (key, status) -> {
              if (status.target().equals(name)) {
                tables.statuses().delete(key);
              }
            });
    tables.targets().delete(name);
    opened.remove(name);
  }

  TargetCalls calls(TargetLocation location) {
    return calls.computeIfAbsent(location, its -> new TargetCalls(its.url()));
  }

  /** Opens a target for a caller who doesn't wait long. */
  Repository open(BackupTarget target) {
    return open(target, calls(target.location()).interactive());
  }

  /** Opens a target, and makes sure that it still is the repository that was added. */
  Repository open(BackupTarget target, Repository.Retry retry) {
    Opened its =
        opened.compute(
            target.name(),
            (name, known) ->
                known != null && known.sealed().equals(target.sealed()) ? known : unseal(target));
    return Repository.find(its.store(), its.key(), retry)
        .filter(repository -> repository.id().equals(target.repository()))
        .map(repository -> repository.knowing(its.volumes()))
        .map(
            repository ->
                target.location().needsCredentials()
                    ? repository
                    : repository.using(
                        new MountCheck(
                            retry,
                            repository.using(Repository.Retry.NEVER)::isPresent,
                            target.location().url())))
        .orElseThrow(
            () ->
                TargetException.refused(
                    "server %s finds none of the target's backups at %s; a directory must be mounted at every server"
                        .formatted(host.self(), target.location().url())));
  }

  /** The targets' keys and secret keys, for hiding them in text. Doesn't block. */
  public List<String> secrets() {
    List<String> found = new ArrayList<>();
    for (BackupTarget target : all()) {
      try {
        Secrets secrets = secretsOf(target);
        found.addAll(List.of(secrets.secretAccessKey(), secrets.key()));
      } catch (TargetException sealedWithAnotherSecret) {
        // This server doesn't know them.
      }
    }
    return found;
  }

  private Opened unseal(BackupTarget target) {
    Secrets secrets = secretsOf(target);
    return new Opened(
        target.sealed(),
        view(
            target.location().open(secrets.accessKeyId(), secrets.secretAccessKey()),
            target.locks()),
        secrets.key(),
        new KnownVolumes());
  }

  private Secrets secretsOf(BackupTarget target) {
    try {
      return Json.read(
          cipher.open(target.sealed(), purpose(target.repository())).getBytes(UTF_8),
          Secrets.class);
    } catch (GeneralSecurityException | IOException e) {
      throw TargetException.refused(
          "the secrets of target '%s' can't be read, as the cluster's secret has changed; add it again"
              .formatted(target.name()));
    }
  }

  private static String purpose(String repository) {
    return "backup target " + repository;
  }

  /** The id by which this cluster claims a repository. */
  String cluster() {
    ClusterIdentity identity = ClusterIdentity.read(host.zookeeper());
    if (identity.equals(ClusterIdentity.NONE)) {
      throw new UnavailableException("the cluster has no identity yet; repeat in a moment");
    }
    return identity.id().toString();
  }
}
