package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.PieceCounts;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.ObjectStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class BucketListingTest {

  private static final Instant NINE = Instant.parse("2026-12-21T09:00:00Z");

  private final NavigableSet<String> names = new TreeSet<>();
  private final Repository repository = Repository.create(new Bucket(), "", Repository.Retry.NEVER);
  private Instant now = NINE;
  private BucketListing listing;

  @TempDir private Path directory;

  @BeforeEach
  void createListing() {
    listing = new BucketListing(directory, () -> now);
  }

  @ParameterizedTest
  @ValueSource(ints = {10_000, 200_000})
  void aListShowsAllPiecesButALostOne(int objects) {
    List<ObjectId> pieces = store(objects).subList(0, 10_000);
    ObjectId lost = pieces.get(7);
    names.remove(lost.name());
    names.add(lost.name() + ".partial-1");
    names.add(new ObjectId(lost.hash(), 2).name());

    assertThat(unseen(pieces, NINE)).containsExactly(lost);
  }

  @Test
  void theBackupsOfOneRunShareAList() {
    List<ObjectId> pieces = store(1000);
    unseen(pieces, NINE);
    names.clear();
    now = NINE.plusSeconds(60);

    assertThat(unseen(pieces, NINE)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 1000})
  void aListFromBeforeABackupWasDueDoesNotCount(int count) {
    List<ObjectId> pieces = store(1000).subList(0, count);
    unseen(store(1000), NINE);
    names.remove(pieces.get(7).name());
    now = NINE.plusSeconds(60);

    assertThat(unseen(pieces, now)).contains(pieces.get(7));
  }

  @Test
  void aListFromAClockThatWasAheadDoesNotCount() {
    List<ObjectId> pieces = store(1000);
    unseen(pieces, NINE);
    names.remove(pieces.get(7).name());
    now = NINE.minusSeconds(60);

    assertThat(unseen(pieces, now)).containsExactly(pieces.get(7));
  }

  @Test
  void aLargeBucketIsListedOnlyOnceTheLookupsOfARunCostMore() {
    List<ObjectId> pieces = store(1000).subList(0, 300);
    for (int i = 0; i < 10; i++) {
      names.add(new ObjectId("0".repeat(63) + i, 1).name()); // suggests 40,960 objects
    }

    assertThat(unseen(pieces, NINE)).isEqualTo(pieces);
    assertThat(unseen(pieces, NINE)).isEmpty();
  }

  @Test
  void allPiecesAreLookedUpIfTheListCanNotBeStored() {
    listing = new BucketListing(directory.resolve("missing"), () -> now);
    List<ObjectId> pieces = store(1000);

    assertThat(unseen(pieces, NINE)).isEqualTo(pieces);
  }

  private List<ObjectId> unseen(List<ObjectId> pieces, Instant due) {
    Predicate<ObjectId> isSeen =
        listing.seenSince(
            due, new PieceCounts(pieces.size(), 0), repository, Runnable::run, () -> {});
    return pieces.stream().filter(isSeen.negate()).toList();
  }

  private List<ObjectId> store(int count) {
    List<ObjectId> objects =
        new Random(1)
            .longs(count)
            .mapToObj(bits -> new ObjectId(HexFormat.of().toHexDigits(bits).repeat(4), 1))
            .toList();
    objects.forEach(object -> names.add(object.name()));
    return objects;
  }

  /** Keeps only the objects' names. */
  private final class Bucket implements ObjectStore {
    @Override
    public Optional<byte[]> get(String name) {
      return Optional.empty();
    }

    @Override
    public boolean exists(String name) {
      return names.contains(name);
    }

    @Override
    public void put(String name, byte[] content) {
      names.add(name);
    }

    @Override
    public void delete(String name) {
      names.remove(name);
    }

    @Override
    public Listing list(String prefix, String from) {
      return new Listing(List.copyOf(names.subSet(prefix, prefix + "~")), "");
    }
  }
}
