package io.sandrift.server.mirroring.link;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.iscsi.access.SecretCipher;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.volume.api.mirrors.PairTokenView;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.text.Words;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * Pairs this cluster with others, and stores the pairs at {@code /sandrift/pairs/<name>}. Pairing
 * again under the same name replaces the addresses and secrets, and keeps the mirrors and the
 * limits.
 */
public final class Pairs implements AutoCloseable {

  private static final int FORMAT = 1;
  private static final int MAX_PAIRS = 16;
  private static final int MAX_TOKENS = 100;
  private static final Duration TOKEN_LIFETIME = Duration.ofHours(1);
  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(60);

  /**
   * An unused token, stored under its secret's hash.
   *
   * @param replaces the pair that its holder may take over, with all its mirrors; empty for none
   * @param issuer the hash of that user's token, if this token ends with it
   */
  private record Invitation(
      String user, Instant expires, String replaces, @Nullable String issuer) {}

  private final ZnodeTable<Pair> pairs;
  private final ZnodeTable<Invitation> invitations;

  /** The limits of removed pairs, which apply again if their names are paired again. */
  private final ZnodeTable<Pair.Limits> formerLimits;

  private final SecretCipher cipher;
  private final InstantSource clock;
  private final Predicate<String> hasMirrors;
  private final Supplier<List<String>> ownAddresses;
  private final Map<String, LinkClient> links = new ConcurrentHashMap<>();
  private final LongAdder receivedBytes = new LongAdder();

  /**
   * @param hasMirrors whether some mirror belongs to a pair of that name, which may have been
   *     removed; may block
   * @param ownAddresses the URLs of this site's shared addresses and running servers
   */
  public Pairs(
      CuratorFramework zookeeper,
      byte[] clusterSecret,
      InstantSource clock,
      Predicate<String> hasMirrors,
      Supplier<List<String>> ownAddresses) {
    this.ownAddresses = ownAddresses;
    this.hasMirrors = hasMirrors;
    this.pairs =
        ZnodeTable.beneath(
            zookeeper,
            ZnodeTree.PAIRS.path(),
            ZnodeTable.Format.json(FORMAT, Pair.class, CatalogException::ofTable));
    this.invitations =
        ZnodeTable.beneath(
            zookeeper,
            ZnodeTree.PAIR_TOKENS.path(),
            ZnodeTable.Format.json(FORMAT, Invitation.class, CatalogException::ofTable));
    this.formerLimits =
        ZnodeTable.beneath(
            zookeeper,
            ZnodeTree.PAIR_LIMITS.path(),
            ZnodeTable.Format.json(FORMAT, Pair.Limits.class, CatalogException::ofTable));
    this.cipher = new SecretCipher(clusterSecret);
    this.clock = clock;
  }

  /**
   * @param onChange must not block
   */
  public void start(Runnable onChange) {
    pairs.onChange(name -> onChange.run());
    pairs.start();
    invitations.start();
    formerLimits.start();
    pairs.awaitLoaded(LOAD_TIMEOUT);
  }

  /** Sorted by name. Doesn't block. */
  public List<Pair> cached() {
    return List.copyOf(pairs.cached().values());
  }

  /** Doesn't block. */
  public Optional<Pair> cached(String name) {
    return pairs.cached(name);
  }

  public Pair named(String name) {
    return Optional.of(name)
        .filter(Names::isName)
        .flatMap(valid -> pairs.cached(valid).or(() -> pairs.read(valid)))
        .orElseThrow(
            () ->
                new MirrorException(
                    MirrorException.Reason.NOT_FOUND,
                    "this cluster isn't paired with a site '%s'; see 'sandrift mirror pair --help'"
                        .formatted(Words.shortened(name, 80))));
  }

  /** The pair that sends this secret. Doesn't block. */
  public Optional<Pair> ofSecret(String secret) {
    byte[] hash = Pair.hash(secret).getBytes(StandardCharsets.US_ASCII);
    return cached().stream()
        .filter(
            pair ->
                MessageDigest.isEqual(
                    hash, pair.incomingHash().getBytes(StandardCharsets.US_ASCII)))
        .findAny();
  }

  /**
   * The user who made the unused token with this secret. Doesn't block.
   *
   * @param hasEnded whether the user's token with this hash no longer works
   */
  public Optional<String> inviter(String secret, Predicate<String> hasEnded) {
    return invitations
        .cached(Pair.hash(secret))
        .filter(this::isValid)
        .filter(found -> Optional.ofNullable(found.issuer()).filter(hasEnded).isEmpty())
        .map(Invitation::user);
  }

  private boolean isValid(Invitation invitation) {
    return invitation.expires().isAfter(clock.instant());
  }

  /**
   * Makes a token that works once, within an hour.
   *
   * @param issuer the hash of the user's token, if the new token is to end with it
   * @param replaces the name of a pair that is to be renewed; empty for a new one
   */
  public PairTokenView invite(Endpoint own, String user, @Nullable String issuer, String replaces) {
    if (!replaces.isEmpty() && pairs.cached(replaces).isEmpty() && !hasMirrors.test(replaces)) {
      named(replaces);
    }
    deleteInvitations(invitation -> !isValid(invitation));
    if (invitations.cached().size() >= MAX_TOKENS) {
      throw MirrorException.refused(
          "%d pairing tokens are unused; use one, or let them expire", MAX_TOKENS);
    }
    PairingToken token = new PairingToken(own, Pair.newSecret(), true);
    Instant expires = clock.instant().plus(TOKEN_LIFETIME).truncatedTo(ChronoUnit.SECONDS);
    invitations.put(Pair.hash(token.secret()), new Invitation(user, expires, replaces, issuer));
    return new PairTokenView(token.text(), expires);
  }

  private void deleteInvitations(Predicate<Invitation> which) {
    Map.copyOf(invitations.cached())
        .forEach(
            (hash, invitation) -> {
              if (which.test(invitation)) {
                invitations.delete(hash);
              }
            });
  }

  /**
   * Pairs with the site that has made a token. Nothing changes here unless that site agrees, and
   * the token stays valid if the link fails in either direction.
   *
   * @param mayReplace whether that site may take over a pair of this name, with all its mirrors
   */
  public Pair join(
      String name, String typedToken, String localName, Endpoint own, boolean mayReplace) {
    Messages.Pairing request =
        new Messages.Pairing(
            Names.requireName("site name", localName),
            Names.requireName("site name", name),
            own,
            Pair.newSecret(),
            Pair.newSecret());
    PairingToken token = PairingToken.parse(typedToken);
    if (!token.testsWayBack()) {
      throw MirrorException.refused(
          "site '%s' runs a release before 0.8; upgrade it, and make a new token there", name);
    }
    if (invitations.read(Pair.hash(token.secret())).isPresent()) {
      throw MirrorException.invalid(
          "this cluster has made the token itself; run 'sandrift mirror pair' at the other site");
    }
    if (!mayReplace && isTaken(name)) {
      throw MirrorException.refused(
          "this site already has a pair or mirrors with a site '%s'; if the token is from that site, add --replace; otherwise choose another name",
          name);
    }
    requireSpaceFor(name);
    PairingCheck.OUTWARD.require(localName, name, token.endpoint());
    new LinkClient(name, token.endpoint(), token.secret(), receivedBytes::add)
        .call(LinkCall.PAIR, request);
    return store(
        name, localName, token.endpoint(), request.receiversSecret(), request.sendersSecret());
  }

  /** Spends a token on the site that brings it, if this site can reach that one. */
  public void accept(String secret, Messages.Pairing request) {
    // This may take seconds, so it comes before the checks that another pairing could outdate.
    PairingCheck.BACK.require(request.receiver(), request.sender(), request.endpoint());
    requireSpaceFor(request.sender());
    String replaces = invitations.read(Pair.hash(secret)).map(Invitation::replaces).orElse("");
    if (!replaces.equals(request.sender()) && isTaken(request.sender())) {
      throw MirrorException.refused(
          "a pair or mirrors with a site '%1$s' exist already; to renew that pair, make a token there with 'sandrift mirror token --replace %1$s'; for a new pair, choose another name with --as",
          request.sender());
    }
    if (!invitations.delete(Pair.hash(secret))) {
      throw MirrorException.refused(
          "the token has been used; make a new one with 'sandrift mirror token'");
    }
    store(
        request.sender(),
        request.receiver(),
        request.endpoint(),
        request.sendersSecret(),
        request.receiversSecret());
  }

  /** Mirrors outlast a forced unpairing, and whoever gets their pair's name gets them. */
  private boolean isTaken(String name) {
    return pairs.read(name).isPresent() || hasMirrors.test(name);
  }

  private void requireSpaceFor(String name) {
    if (pairs.cached(name).isEmpty() && pairs.cached().size() >= MAX_PAIRS) {
      throw MirrorException.refused("a cluster can have %d pairs; unpair one first", MAX_PAIRS);
    }
  }

  private Pair store(
      String name, String localName, Endpoint endpoint, String incoming, String outgoing) {
    String sealed = cipher.seal(outgoing, purpose(name));
    Pair.Limits limits = formerLimits.read(name).orElse(Pair.Limits.NONE);
    return pairs
        .update(
            name,
            former ->
                Optional.of(
                    new Pair(
                        name,
                        localName,
                        endpoint,
                        Pair.hash(incoming),
                        sealed,
                        former.map(Pair::limits).orElse(limits),
                        "",
                        "",
                        List.of(),
                        List.of())))
        .orElseThrow();
  }

  public Pair limit(Pair pair, UnaryOperator<Pair.Limits> change) {
    return pairs
        .update(
            pair.name(),
            found ->
                found.map(
                    its -> its.with(change.apply(its.limits()), its.failure(), its.refusal())))
        .orElse(pair);
  }

  /**
   * @param failure empty after a success
   */
  public void noteFailure(Pair pair, String failure) {
    if (!pair.failure().equals(failure)) {
      pairs.update(
          pair.name(), found -> found.map(its -> its.with(its.limits(), failure, its.refusal())));
    }
  }

  /** See {@link Pair#refusal}. */
  public void noteRefusal(Pair pair, String refusal) {
    if (!pair.refusal().equals(refusal)) {
      pairs.update(
          pair.name(), found -> found.map(its -> its.with(its.limits(), its.failure(), refusal)));
    }
  }

  /** What this site tells the other at a poll. */
  public Messages.Addresses addressesFor(Pair pair) {
    return new Messages.Addresses(ownAddresses.get(), pair.endpoint().addresses());
  }

  /** See {@link Pair#afterAnswer}. */
  public void noteAnswer(Pair pair, Messages.Addresses told) {
    String answering = link(pair.name()).preferredAddress();
    follow(pair, its -> its.afterAnswer(told, answering));
  }

  /** See {@link Pair#afterRequest}. */
  public void noteRequest(Pair pair, Messages.Addresses told) {
    follow(pair, its -> its.afterRequest(told));
  }

  /** A message from before a new pairing may be another site's, and is ignored. */
  private void follow(Pair pair, UnaryOperator<Pair> change) {
    if (!change.apply(pair).equals(pair)) {
      pairs.update(
          pair.name(),
          found ->
              found.map(
                  its -> its.incomingHash().equals(pair.incomingHash()) ? change.apply(its) : its));
    }
  }

  /** Also revokes the tokens that would renew it. */
  public void remove(Pair pair) {
    deleteInvitations(invitation -> invitation.replaces().equals(pair.name()));
    Pair.Limits limits = pairs.read(pair.name()).orElse(pair).limits();
    formerLimits.update(
        pair.name(),
        old -> limits.equals(Pair.Limits.NONE) ? Optional.empty() : Optional.of(limits));
    pairs.delete(pair.name());
    links.remove(pair.name());
  }

  /** The client for a pair, which keeps its connections open. */
  public LinkClient link(String name) {
    Pair pair = named(name);
    String secret;
    try {
      secret = cipher.open(pair.sealedSecret(), purpose(name));
    } catch (GeneralSecurityException e) {
      throw new MirrorException(
          MirrorException.Reason.REFUSED,
          "the secret for site '%s' can't be read, since the cluster's secret has changed; pair again, with --replace at both sites"
              .formatted(name),
          e);
    }
    return links.compute(
        name,
        (same, known) ->
            known != null && known.leadsTo(pair.endpoint(), secret)
                ? known
                : new LinkClient(name, pair.endpoint(), secret, receivedBytes::add));
  }

  /** What this server has received from other sites, as it crossed the link. */
  public long receivedBytes() {
    return receivedBytes.sum();
  }

  private static String purpose(String name) {
    return "pair/" + name;
  }

  @Override
  public void close() {
    pairs.close();
    invitations.close();
    formerLimits.close();
  }
}
