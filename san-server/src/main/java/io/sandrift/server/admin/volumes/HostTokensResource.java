package io.sandrift.server.admin.volumes;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.Tokens;
import io.sandrift.server.admin.http.ValidTokens;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.volume.api.access.HostTokenRequest;
import io.sandrift.volume.api.access.HostTokenView;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.Znodes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/volumes/{name}/tokens}: issues and validates single-use tokens that let one
 * host attach one volume without a user account.
 *
 * <p>After attaching, the host has only its attachment's secret. If that begins with {@link
 * Tokens#HOST_PREFIX}, it authorizes the host to view, repeat and delete this attachment, and
 * becomes invalid when the attachment ends. An unused token ends with its issuer's own token, and
 * when a host is shut out of its volume.
 */
public final class HostTokensResource implements AdminResource, AutoCloseable {

  private static final int FORMAT = 1;
  private static final int MAX_TOKENS = 1000;

  private static final Duration MAX_LIFETIME = Duration.ofDays(7);

  /**
   * @param text what the host is given
   * @param bearer what it then sends
   */
  public record Made(String text, String bearer) {}

  /** Knows how hosts reach and recognise this cluster. */
  @FunctionalInterface
  public interface Maker {
    Made make(String volume, boolean isExclusive, boolean isReadOnly) throws IOException;
  }

  /**
   * What a token permits, stored under the token's hash. The volume id keeps it from applying to a
   * later volume of the same name.
   *
   * @param issuer see {@link Exchange#issuer}
   */
  private record Grant(
      String volumeId,
      boolean exclusive,
      boolean readOnly,
      String user,
      Instant expires,
      @Nullable String issuer) {

    Grant used() {
      return new Grant(volumeId, exclusive, readOnly, user, Instant.EPOCH, issuer);
    }
  }

  private final CuratorFramework zookeeper;
  private final ZnodeTable<Grant> grants;
  private final ValidTokens issuers;
  private final VolumeCatalog catalog;
  private final AccessLists lists;
  private final Maker maker;
  private final ZooKeeperStatus coordination;
  private final InstantSource clock;

  public HostTokensResource(
      CuratorFramework zookeeper,
      VolumeCatalog catalog,
      AccessLists lists,
      Maker maker,
      ValidTokens issuers,
      ZooKeeperStatus coordination,
      InstantSource clock) {
    this.grants =
        ZnodeTable.beneath(
            zookeeper,
            ZnodeTree.HOST_TOKENS.path(),
            ZnodeTable.Format.json(FORMAT, Grant.class, CatalogException::ofTable));
    this.zookeeper = zookeeper;
    this.issuers = issuers;
    this.catalog = catalog;
    this.lists = lists;
    this.maker = maker;
    this.coordination = coordination;
    this.clock = clock;
  }

  /** Begins to follow the tokens. */
  public void start() {
    grants.start();
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.post("/v1/volumes/{name}/tokens", Role.ADMIN.orPrefix(), this::create);
  }

  private void create(Exchange exchange) throws IOException {
    coordination.require();
    Volume volume = VolumesResource.find(exchange, catalog);
    HostTokenRequest body = exchange.body(HostTokenRequest.class);
    long seconds = body.expiresInSeconds();
    if (seconds < 1 || seconds > MAX_LIFETIME.toSeconds()) {
      throw new Problem(422, "a host's token lasts from 1 s to " + MAX_LIFETIME.toDays() + " days");
    }
    Instant now = clock.instant();
    Map.copyOf(grants.cached())
        .forEach(
            (key, grant) -> {
              if (!grant.expires().isAfter(now)) {
                grants.delete(key);
              }
            });
    if (grants.cached().size() >= MAX_TOKENS) {
      throw new Problem(
          409,
          "too-many-tokens",
          MAX_TOKENS + " tokens wait for hosts; use some, or let them expire");
    }
    Grant grant =
        new Grant(
            volume.id().toString(),
            body.exclusive(),
            body.readOnly(),
            exchange.caller().name(),
            now.plusMillis(999).truncatedTo(ChronoUnit.SECONDS).plusSeconds(seconds),
            exchange.issuer());
    Made token = maker.make(volume.name().value(), grant.exclusive(), grant.readOnly());
    grants.put(Tokens.hash(token.bearer()), grant);
    exchange.secret();
    exchange.answer(new HostTokenView(volume.name().value(), token.text(), grant.expires()));
  }

  /**
   * Identifies a host that may request an attachment: one with an unused token, or one that repeats
   * its own attachment.
   */
  Optional<String> applicant(Map<String, String> path, String token) {
    return newcomer(path, token).or(() -> holder(path, token));
  }

  /** The attachment whose secret the caller has brought. */
  Optional<Attachment> heldBy(Exchange exchange, Volume volume) {
    return lists.attachmentWith(volume.id(), exchange.token());
  }

  /** Recognises the host that brings an unused token for the path's volume. */
  private Optional<String> newcomer(Map<String, String> path, String token) {
    return grants
        .cached(Tokens.hash(token))
        .flatMap(
            grant ->
                volume(path)
                    .filter(volume -> isFor(grant, volume))
                    .map(volume -> "host invited by " + grant.user()));
  }

  /** Recognises a host of the path's volume by its attachment's secret. */
  Optional<String> holder(Map<String, String> path, String token) {
    return volume(path)
        .flatMap(
            volume -> {
              // A host takes a refusal for the end of its attachment, so the list must be current.
              lists.reread(volume.id());
              return lists.attachmentWith(volume.id(), token);
            })
        .filter(own -> own.host().equals(path.getOrDefault("host", own.host())))
        .map(own -> "host " + own.host());
  }

  /** Whether the caller may see and end this attachment. */
  boolean mayUse(Exchange exchange, Volume volume, Attachment attachment) {
    return !exchange.caller().isHost()
        || heldBy(exchange, volume)
            .filter(own -> own.initiator().equals(attachment.initiator()))
            .isPresent();
  }

  /** Spends the caller's token on an attachment. It stays valid if that is refused. */
  void spend(Exchange exchange, Volume volume, Attachment wanted, Runnable attaching) {
    String key = Tokens.hash(exchange.token());
    Grant grant =
        grants.read(key).filter(found -> isFor(found, volume)).orElseThrow(Problem::ofHostToken);
    if (grant.exclusive() != wanted.exclusive() || grant.readOnly() != wanted.readOnly()) {
      throw new Problem(403, "the token is for another choice of exclusive and readOnly");
    }
    // A repeated attachment would take the new secret, and so change hands.
    if (isAttached(volume, wanted)) {
      throw new Problem(
          409,
          "attached-elsewhere",
          "host '" + wanted.host() + "' is attached already; choose another name");
    }
    // The znode stays meanwhile, so that a refusal can't bring back a token that was revoked.
    grants.update(
        key,
        found -> Optional.of(found.filter(grant::equals).orElseThrow(Problem::ofHostToken).used()));
    try {
      attaching.run();
    } catch (RuntimeException e) {
      if (!(e instanceof CatalogException) && !isAttached(volume, wanted)) {
        grants.update(key, found -> found.map(used -> grant));
      }
      throw e;
    }
  }

  /**
   * Returns a fence that first revokes the volume's unused tokens. A token names no host, so the
   * host that is shut out may hold any of them.
   */
  public BiConsumer<Volume, Attachment> revokingBefore(BiConsumer<Volume, Attachment> fence) {
    return (volume, attachment) -> {
      revokeAll(volume);
      fence.accept(volume, attachment);
    };
  }

  private void revokeAll(Volume volume) {
    for (String key : Znodes.children(zookeeper, ZnodeTree.HOST_TOKENS.path())) {
      grants
          .cached(key)
          .or(() -> grants.read(key))
          .filter(grant -> grant.volumeId().equals(volume.id().toString()))
          .ifPresent(grant -> grants.delete(key));
    }
  }

  private boolean isAttached(Volume volume, Attachment wanted) {
    lists.reread(volume.id());
    return lists.of(volume.id()).attachments().ofHost(wanted.host()).isPresent();
  }

  private boolean isFor(Grant grant, Volume volume) {
    return grant.volumeId().equals(volume.id().toString())
        && grant.expires().isAfter(clock.instant())
        && !issuers.hasEnded(grant.issuer());
  }

  private Optional<Volume> volume(Map<String, String> path) {
    coordination.require();
    try {
      return Optional.of(VolumesResource.find(path.getOrDefault("name", ""), catalog));
    } catch (Problem missing) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    grants.close();
  }
}
