package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of the key of the cluster's encrypted disks, and the progress of its rotation. It holds
 * no key.
 *
 * @param state none: the cluster stores no key; original: it was never changed; unsaved: the new
 *     key must be saved before any disk gets it
 * @param summary the state in words, with what to do next
 * @param startedAt when the latest rotation made its key; null if there was none
 * @param finishedAt when it retired the old key; null until then
 * @param servers all that may have encrypted disks; empty if there was no rotation
 */
public record DiskKeyView(
    OpenEnum<State> state,
    String summary,
    @Nullable Instant startedAt,
    @Nullable Instant finishedAt,
    List<Server> servers) {

  public static final String PATH = "/v1/disk-key";

  public enum State {
    /** The cluster stores no disk key. */
    NONE,
    /** The key was never changed. */
    ORIGINAL,
    /** There is a new key, of which no administrator has a copy yet. */
    UNSAVED,
    /** Some disks may still accept an old key, or the cluster still stores one. */
    ROTATING,
    ROTATED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param rotated whether its machine has checked that none of its disks accepts an old key
   * @param oldKeyDisks its disks that may still accept one
   */
  public record Server(String name, boolean rotated, List<String> oldKeyDisks) {}

  /** Whether an administrator has something left to do. */
  public boolean needsAction() {
    return state.is(State.UNSAVED) || state.is(State.ROTATING);
  }
}
