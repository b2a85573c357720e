package io.sandrift.server.store.file;

import java.util.Arrays;
import java.util.Optional;

/**
 * Something in a store's directory that a version must know in order to open the store. A store
 * requires a feature from before its first use, so that versions without it refuse the store.
 */
public enum StoreFeature {
  /** The index may have records of snapshot layers. It stays for good. */
  LAYERS("layers"),

  /** A start must replay the journal of layer records. An orderly stop ends that. */
  JOURNAL("journal"),

  /** A start must replay the write log. An orderly stop ends that. */
  WRITE_LOG("write-log"),

  /** The same for the log of releases 0.5 and 0.6, whose batches have another checksum. */
  FIRST_WRITE_LOG("first-write-log"),

  /** A slot beyond the first 64 TiB of its size was used. It stays for good. */
  HIGH_SLOTS("high-slots"),

  /** Some stripe units may be compressed. An orderly stop without any ends that. */
  COMPRESSION("compression");

  private final String storedName;

  StoreFeature(String storedName) {
    this.storedName = storedName;
  }

  /** Its name in {@code store.json}, which never changes. */
  String storedName() {
    return storedName;
  }

  static Optional<StoreFeature> named(String storedName) {
    return Arrays.stream(values()).filter(each -> each.storedName.equals(storedName)).findAny();
  }
}
