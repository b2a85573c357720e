package io.sandrift.volume.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.BitSet;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * The versions that one job has sent, as a Bloom filter of 4 MiB. Only after some TiB does it often
 * take a foreign version for one of them. Safe for all threads.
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
