package io.sandrift.volume.backup.target;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The storage interface of a backup target: named objects that are written atomically. Names are
 * paths with slashes. Safe for all threads. Methods block, try once, and throw {@link
 * TargetException}.
 */
public interface ObjectStore {

  /** No object of a backup is longer; a longer one is read only this far. */
  int MAX_BYTES = 2 << 20;

  Optional<byte[]> get(String name);

  /** As {@link #get}, but from memory if the store's latest list has shown the same content. */
  default Optional<byte[]> getListed(String name) {
    return get(name);
  }

  boolean exists(String name);

  /** Creates or replaces an object. Readers see all of it or none, and it is durable on return. */
  void put(String name, byte[] content);

  /** Deletes an object, if it exists. */
  void delete(String name);

  /** As {@link #delete}, but returns false if a lock or the credentials forbid it. */
  default boolean tryDelete(String name) {
    delete(name);
    return true;
  }

  /** The least time that a request has taken; zero for a directory. */
  default Duration roundTrip() {
    return Duration.ZERO;
  }

  /** What to do so that deleting frees space; empty unless an answer has shown that it doesn't. */
  default String adviceOnVersions() {
    return "";
  }

  /**
   * Lists the names that begin with a prefix. An object that exists throughout the listing is in
   * it.
   *
   * @param from empty for the first part, then the previous part's {@code next}
   */
  Listing list(String prefix, String from);

  /**
   * A part of a list.
   *
   * @param next empty if this is the last part
   */
  record Listing(List<String> names, String next) {}
}
