package io.sandrift.acceptance.mirroring.careless;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** What the administrators and the hosts have asked for, against which a failover is judged. */
final class Intentions implements Console.Observer {
  private record Content(String volumeId, int stamp) {}

  private record Choice(Site site, String mirror, String volumeId) {}

  private final TwoSites sites;
  private final Set<Choice> named = new HashSet<>();
  private final Set<String> openedIds = new HashSet<>();
  private final Set<String> protectedIds = new HashSet<>();
  private final Map<Content, Instant> replaced = new HashMap<>();

  Intentions(TwoSites sites) {
    this.sites = sites;
  }

  @Override
  public Console.Effect before(Command command) throws Exception {
    Site site = command.site();
    if (command.replacesData()) {
      Optional<ListedVolume> volume = command.volume();
      return volume.isPresent() ? replacing(volume.get()) : Console.Effect.NONE;
    }
    if (command.is("access open") || (command.is("volume create") && command.has("--open"))) {
      return () -> command.volume().map(ListedVolume::id).ifPresent(openedIds::add);
    }
    if (command.is("volume protect")) {
      return () -> command.volume().map(ListedVolume::id).ifPresent(protectedIds::add);
    }
    if (command.is("volume delete")) {
      String id = command.volume().map(ListedVolume::id).orElse("");
      return () -> named.removeIf(choice -> choice.volumeId().equals(id));
    }
    if (command.is("mirror create", "mirror set")) {
      return () -> choose(command);
    }
    if (command.is("mirror delete", "mirror demote")) {
      // After a switch, the other site's administrator chooses.
      return () ->
          named.removeIf(
              choice ->
                  choice.site() == site
                      && (command.has("--all") || choice.mirror().equals(command.subject())));
    }
    return Console.Effect.NONE;
  }

  private void choose(Command command) throws Exception {
    for (ListedVolume volume : command.site().volumes()) {
      Choice choice = new Choice(command.site(), command.subject(), volume.id());
      Optional<String> name = Optional.of(volume.name());
      if (command.objects().contains(volume.name()) || command.value("--add").equals(name)) {
        named.add(choice);
      } else if (command.value("--remove").equals(name)) {
        named.remove(choice);
      }
    }
  }

  private Console.Effect replacing(ListedVolume volume) throws Exception {
    Optional<Integer> stamp = sites.hosts.read(volume);
    return () -> stamp.ifPresent(old -> replaced.put(new Content(volume.id(), old), sites.now()));
  }

  /** Is called before a site returns to an image, and returns what to do afterwards. */
  Console.Effect beforeRestore(Site site) throws Exception {
    List<Console.Effect> effects = new ArrayList<>();
    for (ListedVolume volume : site.volumes()) {
      effects.add(replacing(volume));
    }
    named.removeIf(choice -> choice.site() == site);
    return () -> {
      for (Console.Effect effect : effects) {
        effect.apply();
      }
    };
  }

  /**
   * The volumes that the active site lists, that were named, or that have the label and are free.
   */
  List<ListedVolume> chosen(MirrorStatus active) throws Exception {
    Site site = active.site();
    List<String> taken = site.mirrors().stream().flatMap(each -> each.volumes().stream()).toList();
    Predicate<ListedVolume> isLabelled =
        volume ->
            !active.label().isEmpty()
                && volume.hasLabel(active.label())
                && volume.isOpen()
                && !taken.contains(volume.name());
    return site.volumes().stream()
        .filter(
            volume ->
                named.contains(new Choice(site, active.name(), volume.id()))
                    || isLabelled.test(volume)
                    || (active.volumes().contains(volume.name())
                        && (active.label().isEmpty() || volume.hasLabel(active.label()))))
        .toList();
  }

  /** Whether the administrator of its own site has ever opened the volume to all hosts. */
  boolean wasOpened(ListedVolume volume) {
    return openedIds.contains(volume.id());
  }

  /** Whether the administrator of its own site has ever protected the volume. */
  boolean wasProtected(ListedVolume volume) {
    return protectedIds.contains(volume.id());
  }

  /** Whether the volume had this stamp at some time since then. */
  boolean hadSince(ListedVolume volume, int stamp, Instant time) throws Exception {
    Instant end = replaced.get(new Content(volume.id(), stamp));
    return (end != null && !end.isBefore(time))
        || sites.hosts.read(volume).map(present -> present == stamp).orElse(!volume.isOpen());
  }
}
