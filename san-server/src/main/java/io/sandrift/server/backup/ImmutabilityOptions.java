package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.ImmutableStore;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.ObjectStore;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.target.VersionedStore;
import io.sandrift.volume.text.Durations;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options for immutable backups (S3 Object Lock) that a user gives when adding a target. It
 * also checks them against what the store supports.
 *
 * @param period for how long new backups are locked; zero for not at all, null for as before
 * @param asOf backups that the store got later are left out; null for none
 */
public record ImmutabilityOptions(@Nullable Duration period, @Nullable Instant asOf) {

  private static final Duration LONGEST = Duration.ofDays(3660);

  /** Either text is empty if it wasn't given. */
  public static ImmutabilityOptions parse(String period, String asOf) {
    Duration length =
        period.isEmpty() ? null : Durations.parse(period.equals("off") ? "0" : period);
    if (length != null
        && !length.isZero()
        && (length.toSeconds() < 1 || length.compareTo(LONGEST) > 0)) {
      throw new IllegalArgumentException(
          "backups are immutable for 1s to " + LONGEST.toDays() + "d, not " + period);
    }
    try {
      return new ImmutabilityOptions(length, asOf.isEmpty() ? null : Instant.parse(asOf));
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException("'asOf' is no time such as 2026-11-27T04:00:00Z", e);
    }
  }

  boolean locks() {
    return period != null && !period.isZero();
  }

  /**
   * Whether a store was found to hold immutable backups.
   *
   * @param terms null unless it is known to have some
   * @param doubt why it may have some all the same
   */
  record Found(ImmutableStore.@Nullable Terms terms, Optional<String> doubt) {}

  /**
   * Blocks.
   *
   * @param earlier the terms with which the target was added before
   */
  Found found(ObjectStore store, ImmutableStore.@Nullable Terms earlier, Repository.Retry retry) {
    Optional<Instant> since = Optional.empty();
    Optional<String> doubt = Optional.empty();
    if (store instanceof VersionedStore versioned) {
      try {
        since = retry.call(() -> ImmutableStore.since(versioned));
      } catch (TargetException e) {
        if (e.isTransient()) {
          throw e;
        }
        String needed =
            "immutable backups need a list of versions, and the right s3:ListBucketVersions: "
                + e.getMessage();
        // Many stores have no versions, and many credentials may not list them.
        if (locks()
            || asOf != null
            || earlier != null
            || retry.call(() -> ImmutableStore.isMarkerDeleted(versioned))) {
          throw TargetException.refused(needed);
        }
        doubt =
            Optional.of("backups may be hidden there, if it ever had immutable ones; " + needed);
      }
    } else if (locks()) {
      throw new IllegalArgumentException(
          "a directory can't hold immutable backups; use an S3 bucket with Object Lock");
    }
    if (since.isEmpty() && asOf != null) {
      throw new IllegalArgumentException("--as-of needs a place with immutable backups");
    }
    return new Found(since.map(time -> terms(time, earlier)).orElse(null), doubt);
  }

  ImmutableStore.Terms terms(Instant since, ImmutableStore.@Nullable Terms earlier) {
    long before = earlier == null ? 0 : earlier.seconds();
    return new ImmutableStore.Terms(since, period == null ? before : period.toSeconds(), asOf);
  }

  /**
   * Returns warnings for the user about a store with immutable backups, such as signs of tampering.
   * Blocks.
   */
  List<String> warnings(ImmutableStore store, boolean writes, Repository.Retry retry) {
    List<String> warnings = new ArrayList<>();
    retry
        .call(store::tampered)
        .filter(time -> asOf == null || !time.isAfter(asOf))
        .ifPresent(
            time ->
                warnings.add(
                    "somebody has deleted or overwritten records of backups, first at "
                        + time.truncatedTo(ChronoUnit.SECONDS)
                        + ". Locked backups are whole, but others may be forged; repeat with --as-of and a time before the intrusion"));
    if (retry.call(store::isMarkerUnlisted)) {
      warnings.add(
          "somebody has hidden the versions of the target's marker, by an object under the name of its folder; erase all versions of that object");
    }
    if (writes && period == null && store.period().isZero()) {
      warnings.add("earlier backups there are immutable, but new ones only with --immutable-for");
    } else if (locks() && store.period().toDays() == 0) {
      warnings.add("backups are immutable for only " + Words.rounded(store.period()));
    }
    return warnings;
  }
}
