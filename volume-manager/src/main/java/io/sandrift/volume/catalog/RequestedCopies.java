package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * The replica count and min-in-sync that a volume's owner has asked for, or expects by default. The
 * {@link LiveProperties} are lower while the cluster has too few servers, or the copies are still
 * being made. This record lets the servers raise them later, without overriding anyone's choice.
 *
 * @param replicas 0 if it is unknown, as for a volume that release 0.8 or an earlier one has made
 * @param minInSync 0 if nobody has chosen one, so that it follows the replica count
 */
public record RequestedCopies(int replicas, int minInSync) {

  /** The field in a volume's stored properties. No request of the admin API may have it. */
  public static final String FIELD = "requested";

  public static final RequestedCopies UNKNOWN = new RequestedCopies(0, 0);

  private static final String REPLICAS = "replicas";
  private static final String MIN_IN_SYNC = "minInSync";

  static RequestedCopies of(JsonNode json) {
    return UNKNOWN.overriddenBy(json);
  }

  public ObjectNode json() {
    return JsonNodeFactory.instance
        .objectNode()
        .put(REPLICAS, replicas)
        .put(MIN_IN_SYNC, minInSync);
  }

  public boolean isKnown() {
    return replicas > 0;
  }

  public RequestedCopies withReplicas(int count) {
    return new RequestedCopies(count, minInSync);
  }

  /** Takes the numbers that a request names. */
  public RequestedCopies overriddenBy(JsonNode request) {
    return new RequestedCopies(
        request.path(REPLICAS).asInt(replicas), request.path(MIN_IN_SYNC).asInt(minInSync));
  }

  /** Fills in what is unknown. A value of 1 tells nothing, since it may have been a default. */
  public RequestedCopies orInferredFrom(LiveProperties live) {
    return isKnown()
        ? this
        : new RequestedCopies(
            live.replicas() > 1 ? live.replicas() : 0,
            live.minInSync() > 1 ? live.minInSync() : minInSync);
  }

  /**
   * The min-in-sync for so many copies. By default, no write rests on one disk if writes can still
   * continue while one server is away.
   */
  public int minInSyncFor(int copies) {
    if (minInSync > 0) {
      return Math.min(minInSync, copies);
    }
    return copies >= 3 ? 2 : 1;
  }

  /** The changes that give a volume these live properties, and record this request. */
  public ObjectNode asChanges(int liveReplicas, int liveMinInSync) {
    return JsonNodeFactory.instance
        .objectNode()
        .put(REPLICAS, liveReplicas)
        .put(MIN_IN_SYNC, liveMinInSync)
        .set(FIELD, json());
  }

  /**
   * Completes a user's changes: the numbers that they name are recorded as requested, and fewer
   * replicas lower a min-in-sync that nobody has chosen. A repeated replica count says nothing
   * about an undecided min-in-sync.
   */
  ObjectNode completed(JsonNode changes, LiveProperties before) {
    ObjectNode all = JsonNodeFactory.instance.objectNode();
    boolean staysUndecided =
        isMinInSyncUndecided(before) && changes.path(REPLICAS).asInt() == before.replicas();
    if (changes.has(MIN_IN_SYNC) || (changes.has(REPLICAS) && !staysUndecided)) {
      RequestedCopies now = orInferredFrom(before).overriddenBy(changes);
      all.set(FIELD, now.json());
      if (now.minInSync == 0) {
        all.put(MIN_IN_SYNC, Math.min(before.minInSync(), now.minInSyncFor(now.replicas)));
      }
    }
    changes.properties().forEach(field -> all.set(field.getKey(), field.getValue()));
    return all;
  }

  /** Whether an earlier release has left less than today's default, perhaps by nobody's choice. */
  public boolean isMinInSyncUndecided(LiveProperties live) {
    return !isKnown() && minInSyncFor(live.replicas()) > live.minInSync();
  }

  /** Whether this request gives up something that an earlier one has asked for. */
  public boolean isLessThan(RequestedCopies earlier) {
    return earlier.isKnown()
        && (replicas < earlier.replicas
            || minInSyncFor(replicas) < earlier.minInSyncFor(earlier.replicas));
  }

  /** Whether a volume with these properties has less than was requested. */
  public boolean exceeds(LiveProperties live) {
    return isKnown()
        && (replicas > live.replicas() || minInSyncFor(live.replicas()) > live.minInSync());
  }

  /**
   * The changes that bring a volume closer to this request, without making any write wait.
   * Min-in-sync rises only when all copies are in sync, so that a server may fail afterwards.
   *
   * @param maxCopies how many copies the cluster has servers and space for
   * @param copiesInSync gives the fewest that any partition has; asked only if that matters
   */
  public Optional<ObjectNode> nextStep(
      LiveProperties live, int maxCopies, IntSupplier copiesInSync) {
    if (!exceeds(live)) {
      return Optional.empty();
    }
    int copies = Math.max(live.replicas(), Math.min(replicas, maxCopies));
    int minimum = minInSyncFor(copies);
    if (minimum <= live.minInSync() || copiesInSync.getAsInt() < copies) {
      minimum = live.minInSync();
    }
    return copies == live.replicas() && minimum == live.minInSync()
        ? Optional.empty()
        : Optional.of(asChanges(copies, minimum));
  }
}
