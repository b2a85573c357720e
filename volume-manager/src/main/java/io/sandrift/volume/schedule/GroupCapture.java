package io.sandrift.volume.schedule;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.lineage.LineageException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Captures as many volumes of a scheduled group as possible at one instant, so that a volume that
 * is offline or at a limit doesn't leave the others unprotected.
 */
public final class GroupCapture {

  private GroupCapture() {}

  /**
   * Tries all members, and then those that pass the check. If a cut keeps failing although all of
   * its members pass, their later half is left out.
   *
   * @param members the most urgent first
   * @param cut takes the snapshots of all given members, or throws
   * @param check throws if a member can't have a snapshot now
   * @return why each member that was left out has no snapshot
   * @throws LineageException or {@link CatalogException} if no member was captured
   */
  public static <T> Map<T, RuntimeException> take(
      List<T> members, Consumer<List<T>> cut, Consumer<T> check) {
    Map<T, RuntimeException> leftOut = new HashMap<>();
    List<T> rest = members;
    for (boolean isRepeated = false; ; isRepeated = true) {
      try {
        cut.accept(rest);
        return leftOut;
      } catch (LineageException | CatalogException failure) {
        if (rest.size() == 1) {
          throw failure;
        }
        for (T member : rest) {
          try {
            check.accept(member);
          } catch (LineageException | CatalogException own) {
            leftOut.put(member, own);
          }
        }
        if (isRepeated && rest.stream().noneMatch(leftOut::containsKey)) {
          rest.subList(rest.size() / 2, rest.size()).forEach(its -> leftOut.put(its, failure));
        }
        rest = rest.stream().filter(its -> !leftOut.containsKey(its)).toList();
        if (rest.isEmpty()) {
          throw failure;
        }
      }
    }
  }
}
