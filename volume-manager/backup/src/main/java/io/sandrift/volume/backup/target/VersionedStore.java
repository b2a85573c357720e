package io.sandrift.volume.backup.target;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A store that may keep the earlier versions of objects, and lock them: S3 with Object Lock. */
public interface VersionedStore extends ObjectStore {

  /**
   * One version of an object.
   *
   * @param stored by the store's clock, which no client sets
   * @param isDeletion whether it is a delete marker, which hides the versions before it
   */
  record Version(String name, String id, Instant stored, boolean isDeletion) {}

  /**
   * A part of a list of versions. It has all versions of its objects, oldest first.
   *
   * @param next empty if this is the last part
   */
  record Versions(List<Version> versions, String next) {}

  /** Lists as {@link #list} does, but also what was deleted or overwritten. */
  Versions versions(String prefix, String from);

  /** One object's versions, oldest first; only the latest if the store's lists leave it out. */
  List<Version> versionsOf(String name);

  /** Whether an object's latest version is a delete marker. Needs no right to list versions. */
  boolean hasDeleteMarker(String name);

  /** As {@link #put}, and returns the new version's id. */
  String putVersion(String name, byte[] content);

  Optional<byte[]> read(Version version);

  /** Deletes a version for good, and returns false if the store forbids that. */
  boolean erase(Version version);

  /**
   * Makes sure that nobody can erase a version before that time.
   *
   * @param version its id; empty for the latest
   */
  void lock(String name, String version, Instant until);
}
