package io.sandrift.load.ensemble.roster;

import java.util.Locale;

/**
 * The progress of a ZooKeeper member that is receiving the catalog, or the changes that it has
 * missed, from the leader.
 *
 * @param seconds how long the transfer has lasted
 * @param isStalled whether the member has lately accepted nothing
 */
public record CatchUp(long sentBytes, long totalBytes, long seconds, boolean isStalled) {

  /** Stays below 100, since the member must also store what it has received. */
  public int percent() {
    return (int) Math.min(99, 100 * sentBytes / Math.max(1, totalBytes));
  }

  /** Says how far it is, such as "40 % of 21.0 MB at 1.9 Mbit/s, about 53 s left". */
  public String inWords() {
    String share = String.format(Locale.ROOT, "%d %% of %.1f MB", percent(), totalBytes / 1e6);
    if (isStalled || seconds == 0 || sentBytes == 0 || sentBytes >= totalBytes) {
      return share;
    }
    return String.format(
        Locale.ROOT,
        "%s at %.1f Mbit/s, about %d s left",
        share,
        sentBytes * 8 / 1e6 / seconds,
        1 + (totalBytes - sentBytes) * seconds / sentBytes);
  }
}
