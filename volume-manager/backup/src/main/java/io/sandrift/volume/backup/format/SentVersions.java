package io.sandrift.volume.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.BitSet;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Remembers which S3 object versions one backup job has uploaded, so that they needn't be read back
 * before they are locked. It is a Bloom filter of 4 MiB, whose false positives become frequent only
 * after some TiB. Safe for all threads.
 */
final class SentVersions {

  private static final int BITS = 1 << 25;

  private final BitSet bits = new BitSet();

  synchronized void add(String name, String version) {
    places(name, version).forEach(bits::set);
  }

  synchronized boolean mayContain(String name, String version) {
    return places(name, version).allMatch(bits::get);
  }

  private static IntStream places(String name, String version) {
    UUID hash = UUID.nameUUIDFromBytes((name + " " + version).getBytes(UTF_8));
    long high = hash.getMostSignificantBits();
    long low = hash.getLeastSignificantBits();
    return IntStream.of((int) (high >> 32), (int) high, (int) (low >> 32), (int) low)
        .map(place -> place & (BITS - 1));
  }
}
