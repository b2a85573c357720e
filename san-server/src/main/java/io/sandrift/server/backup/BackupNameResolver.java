package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Resolves a volume's name or id, as a user gives it, to backups at a target. The name of an
 * existing volume means that volume, whatever it was called when its backups were made. Used by one
 * thread; blocks.
 */
final class BackupNameResolver {

  private final BackupIndex index;
  private final String name;

  /** The id of the volume that is surely meant; empty if there is none. */
  private final String meant;

  /** Whether a volume has the name, and isn't waiting for its data from the target. */
  private final boolean isLiving;

  /** The newest backups of the other volumes that had the name, and no longer live here. */
  private final List<BackupRoot> namesakes;

  BackupNameResolver(
      BackupContext host,
      BackupTables tables,
      BackupTarget target,
      BackupIndex index,
      String name) {
    this.index = index;
    this.name = name;
    host.catalogCache().catchUp();
    Map<String, String> living =
        host.catalogCache().volumes().stream()
            .filter(volume -> !volume.isDeleted())
            .collect(
                Collectors.toMap(
                    volume -> volume.id().toString(), volume -> volume.name().value()));
    Optional<String> own =
        living.keySet().stream().filter(id -> name.equals(living.get(id))).findAny();
    Set<String> known = BackupIndex.byVolume(index.names()).keySet();
    // A restored volume stands for its origin until it has backups of its own.
    this.meant =
        Optional.of(name)
            .filter(known::contains)
            .or(() -> own.filter(known::contains))
            .or(
                () ->
                    own.map(id -> tables.status(target.name(), id).notes().origin())
                        .filter(known::contains))
            .orElse("");
    this.isLiving =
        target.writable()
            && own.filter(id -> host.imports().read(VolumeId.parse(id)).isEmpty()).isPresent();
    this.namesakes =
        index.newestNamed(
            name, id -> !meant.equals(name) && !id.equals(meant) && !living.containsKey(id));
  }

  /** The backups of all volumes that the name can mean. */
  List<BackupName> all() {
    List<BackupName> found = new ArrayList<>(index.namesOf(meant));
    namesakes.forEach(root -> found.addAll(index.namesOf(root.name().volume())));
    if (found.isEmpty()) {
      throw BackupException.notFound(
          "the target has no backup of '%s'; 'sandrift backup list' shows all%s"
              .formatted(
                  Words.shortened(name, 70),
                  index.contents().warning().map(", but "::concat).orElse("")));
    }
    return found;
  }

  /**
   * @param id empty for the newest
   */
  BackupName find(String id) {
    if (id.isEmpty()) {
      all();
      if (meant.isEmpty() && (isLiving || namesakes.size() > 1)) {
        throw ambiguous(namesakes);
      }
      return index.last(meant.isEmpty() ? namesakes.get(0).name().volume() : meant);
    }
    List<BackupName> withId =
        Stream.concat(
                index.names().stream().filter(backup -> backup.id().equals(id)),
                index.readable(index.hiddenWith(id, name)).stream().map(BackupRoot::name))
            .toList();
    return withId.stream()
        .filter(backup -> backup.volume().equals(meant) || backup.volume().equals(name))
        .findAny()
        .or(
            () ->
                index.readable(withId).stream()
                    .filter(root -> root.volumeName().equals(name))
                    .map(BackupRoot::name)
                    .findAny())
        .or(() -> all().stream().filter(withId::contains).findAny())
        .orElseThrow(
            () ->
                BackupException.notFound(
                    "'%s' has no backup %s".formatted(name, Words.shortened(id, 40))));
  }

  private BackupException ambiguous(List<BackupRoot> candidates) {
    return BackupException.conflict(
        (isLiving
                    ? "volume '%s' has no backup there, but the name was that of %s"
                    : "'%s' was the name of several volumes: %s")
                .formatted(name, described(candidates))
            + "; give one of these ids in place of the name");
  }

  /** Says which other volumes the user may have meant. */
  Optional<String> warning() {
    return meant.isEmpty() || namesakes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "this is a backup of the present volume '%s'; for an earlier volume of that name, give its id: %s"
                .formatted(name, described(namesakes)));
  }

  private static String described(List<BackupRoot> latest) {
    return latest.stream()
        .map(root -> "%s (backup %s)".formatted(root.name().volume(), root.name().id()))
        .collect(Collectors.joining(", "));
  }
}
