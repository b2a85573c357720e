package io.sandrift.server.mirroring.link;

import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.text.Hashes;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * This site's record of another cluster.
 *
 * @param name the other site's
 * @param localName what the other site calls this one
 * @param incomingHash the hash of the secret that the other site sends
 * @param sealedSecret the secret that this site sends, encrypted
 * @param failure why the other site couldn't be reached last time; empty if it could
 * @param refusal why one of its mirrors can't have a standby here; empty if all can
 * @param announced those of its addresses that it has named as its servers' own; the others were
 *     given with {@code --address}
 * @param knownAs the addresses at which it calls this site; empty if it hasn't said yet
 */
public record Pair(
    String name,
    String localName,
    Endpoint endpoint,
    String incomingHash,
    String sealedSecret,
    Limits limits,
    String failure,
    String refusal,
    List<String> announced,
    List<String> knownAs) {

  /** Tells the link's secrets from the tokens of users and hosts. */
  public static final String SECRET_PREFIX = "sdm_";

  private static final Pattern SECRET = Pattern.compile(SECRET_PREFIX + "[0-9a-f]{64}");
  private static final SecureRandom RANDOM = new SecureRandom();

  public Pair {
    announced = List.copyOf(Objects.requireNonNullElse(announced, List.of()));
    knownAs = List.copyOf(Objects.requireNonNullElse(knownAs, List.of()));
  }

  /**
   * What this site does for the other at most; 0 stands for no limit.
   *
   * @param quotaBytes the total size of its standby volumes
   * @param bytesPerSecond what is fetched from it
   */
  public record Limits(long quotaBytes, long bytesPerSecond) {

    public static final Limits NONE = new Limits(0, 0);

    private static final long MIN_BYTES_PER_SECOND = 64 << 10;

    public Limits {
      if (bytesPerSecond != 0 && bytesPerSecond < MIN_BYTES_PER_SECOND) {
        throw MirrorException.invalid(
            "the rate can't be %d bytes a second; choose 64KiB/s or more, or none", bytesPerSecond);
      }
    }
  }

  static String newSecret() {
    byte[] secret = new byte[32];
    RANDOM.nextBytes(secret);
    return SECRET_PREFIX + HexFormat.of().formatHex(secret);
  }

  static void requireSecret(String secret) {
    if (!SECRET.matcher(secret).matches()) {
      throw new IllegalArgumentException("a secret has the wrong form");
    }
  }

  static String hash(String secret) {
    return Hashes.hex(secret, 32);
  }

  Pair with(Limits newLimits, String newFailure, String newRefusal) {
    return new Pair(
        name,
        localName,
        endpoint,
        incomingHash,
        sealedSecret,
        newLimits,
        newFailure,
        newRefusal,
        announced,
        knownAs);
  }

  /**
   * Follows the addresses in the other site's answer. The answer proves that an address works, so
   * those that the site no longer names are dropped.
   *
   * @param answering the address in use, which stays: it may be forwarded to another server
   */
  Pair afterAnswer(Messages.Addresses told, String answering) {
    List<String> current = usable(told);
    return following(
        told,
        current,
        Stream.concat(
            endpoint.addresses().stream()
                .filter(
                    each ->
                        each.equals(answering)
                            || current.contains(each)
                            || !announced.contains(each)),
            current.stream()));
  }

  /**
   * Follows the addresses in the other site's request, which repairs the link of a site that was
   * off while all servers there were replaced. Drops none, since its server may return.
   */
  Pair afterRequest(Messages.Addresses told) {
    List<String> current = failure.isEmpty() ? List.of() : usable(told);
    Stream<String> given =
        endpoint.addresses().stream()
            .filter(each -> !announced.contains(each) && !current.contains(each));
    return following(
        told,
        current,
        Stream.of(given, current.stream(), announced.stream()).flatMap(each -> each));
  }

  /** None if this site reaches the other only at given addresses, as behind NAT. */
  private List<String> usable(Messages.Addresses told) {
    boolean isDirect =
        !announced.isEmpty() || !Collections.disjoint(endpoint.addresses(), told.own());
    return told.own().stream().filter(each -> isDirect && endpoint.isLike(each)).toList();
  }

  private Pair following(Messages.Addresses told, List<String> current, Stream<String> wanted) {
    if (current.isEmpty()) {
      return with(endpoint.addresses(), announced, told.stored());
    }
    List<String> addresses = wanted.distinct().limit(Endpoint.MAX_ADDRESSES).toList();
    return with(
        addresses,
        addresses.stream()
            .filter(each -> current.contains(each) || announced.contains(each))
            .toList(),
        told.stored());
  }

  private Pair with(List<String> addresses, List<String> newAnnounced, List<String> newKnownAs) {
    Endpoint moved = new Endpoint(addresses, endpoint.authority(), endpoint.namedAuthority());
    return new Pair(
        name,
        localName,
        moved,
        incomingHash,
        sealedSecret,
        limits,
        failure,
        refusal,
        newAnnounced,
        newKnownAs);
  }
}
