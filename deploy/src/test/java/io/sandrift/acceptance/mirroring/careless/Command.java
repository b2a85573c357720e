package io.sandrift.acceptance.mirroring.careless;

import java.util.List;
import java.util.Optional;

/**
 * Something that is done at one site.
 *
 * @param words those after {@code sandrift}, or one of the two actions that have no command
 */
record Command(Site site, List<String> words) {
  /** A host overwrites a volume. */
  static final String WRITE = "host write";

  /** An import begins, and never ends. */
  static final String BEGIN_IMPORT = "import begin";

  Command(Site site, String line) {
    this(site, List.of(line.trim().split(" +", -1)));
  }

  /**
   * @param verbs such as "volume delete"
   */
  boolean is(String... verbs) {
    return List.of(verbs).contains(verb());
  }

  String verb() {
    return String.join(" ", words.subList(0, Math.min(2, words.size())));
  }

  /** The first argument. */
  String subject() {
    return words.size() > 2 && !words.get(2).startsWith("-") ? words.get(2) : "";
  }

  /** The arguments between the subject and the first option. */
  List<String> objects() {
    return words.stream().skip(3).takeWhile(word -> !word.startsWith("-")).toList();
  }

  /** The volume that the subject names, also as VOLUME:SNAPSHOT. */
  Optional<ListedVolume> volume() throws Exception {
    return site.volume(subject().replaceFirst(":.*", ""));
  }

  boolean replacesData() {
    return is(WRITE, BEGIN_IMPORT, "snapshot rollback");
  }

  boolean has(String option) {
    return words.contains(option);
  }

  Optional<String> value(String option) {
    return words.stream().dropWhile(word -> !word.equals(option)).skip(1).findFirst();
  }

  @Override
  public String toString() {
    return site + "# " + String.join(" ", words);
  }
}
