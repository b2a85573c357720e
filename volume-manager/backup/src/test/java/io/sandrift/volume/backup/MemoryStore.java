package io.sandrift.volume.backup;

import io.sandrift.volume.backup.target.ObjectStore;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** Objects in memory. Lists come in short parts, as a real store's are not atomic. */
public class MemoryStore implements ObjectStore {

  private static final int PART = 7;

  public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /** Runs before each request. */
  protected void beforeRequest(boolean isChange) {}

  @Override
  public Optional<byte[]> get(String name) {
    beforeRequest(false);
    return Optional.ofNullable(objects.get(name));
  }

  @Override
  public boolean exists(String name) {
    return get(name).isPresent();
  }

  @Override
  public void put(String name, byte[] content) {
    beforeRequest(true);
    objects.put(name, content);
  }

  @Override
  public void delete(String name) {
    beforeRequest(true);
    objects.remove(name);
  }

  @Override
  public Listing list(String prefix, String from) {
    beforeRequest(false);
    List<String> names =
        objects.tailMap(from, false).keySet().stream()
            .filter(name -> name.startsWith(prefix))
            .limit(PART)
            .toList();
    return new Listing(names, names.size() < PART ? "" : names.get(PART - 1));
  }
}
