package io.sandrift.acceptance.mirroring.careless;

import io.sandrift.acceptance.mirroring.RunJournal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The broken rules of one seed. The run continues after most of them, so that a frequent fault
 * doesn't hide a rare one.
 */
final class Violations {
  private final RunJournal journal;
  private final Map<String, String> firstOfEachKind = new LinkedHashMap<>();

  Violations(RunJournal journal) {
    this.journal = journal;
  }

  void add(String kind, String details) {
    journal.note("VIOLATION " + kind + ": " + details);
    firstOfEachKind.putIfAbsent(kind, details);
  }

  boolean has(String kind) {
    return firstOfEachKind.containsKey(kind);
  }

  boolean isEmpty() {
    return firstOfEachKind.isEmpty();
  }

  @Override
  public String toString() {
    return firstOfEachKind.entrySet().stream()
        .map(each -> each.getKey() + ": " + each.getValue())
        .collect(Collectors.joining("\n"));
  }
}
