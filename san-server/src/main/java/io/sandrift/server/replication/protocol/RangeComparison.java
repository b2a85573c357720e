package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Compares a range across all in-sync replicas, by data or by checksums, and reports the grains
 * that differ from the primary's. The primary locks the range meanwhile. Nothing shows which of two
 * intact replicas is right, so none is overwritten unless an administrator has chosen the primary's
 * data.
 *
 * <p>A majority is no proof: a replica that was built or resynced from another has the same data,
 * right or wrong. An instance is used once.
 */
final class RangeComparison {
  private final Replica replica;
  private final PrimaryRole primaryRole;
  private final GrainCopier copier;
  private final Range range;
  private final boolean readsData;
  private final boolean keepsPrimary;
  private final Consumer<Answer> reply;
  private final List<SecondaryLink> members = new ArrayList<>();
  private final Map<ServerId, Digest> digests = new HashMap<>();

  /**
   * @param readsData whether the data are hashed; equal checksums prove nothing
   * @param keepsPrimary whether the primary's data overwrite the copies that differ
   * @param reply gets {@link Answer.Compared} once the repairs were tried, or REFUSED if some copy
   *     can't be compared now
   */
  RangeComparison(
      Replica replica,
      PrimaryRole primaryRole,
      GrainCopier copier,
      Range range,
      boolean readsData,
      boolean keepsPrimary,
      Consumer<Answer> reply) {
    this.keepsPrimary = keepsPrimary;
    this.readsData = readsData;
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.copier = copier;
    this.range = range;
    this.reply = reply;
  }

  void begin(RangeLocks ranges, ReplicatedWrites writes) {
    ranges.take(
        range,
        hold -> {
          Runnable end =
              () -> {
                ranges.release(hold);
                judge();
              };
          if (writes.isRollingBack(range)) {
            end.run();
          } else {
            gather(end);
          }
        });
  }

  private void gather(Runnable then) {
    primaryRole.membership().members().stream()
        .filter(SecondaryLink::isCounted)
        .forEach(members::add);
    Countdown left = new Countdown(then);
    if (areAllWhole()) {
      List<Long> views = replica.store().views();
      for (SecondaryLink member : members) {
        Runnable answered = left.add();
        member.ask(
            new Message.AskViewDigest(replica.partition(), member.link, range, views, readsData),
            SecondaryLink.WRITE_TIMEOUT,
            answer -> {
              if (answer instanceof Answer.Digested found) {
                digests.put(member.server, found.digest());
              }
              answered.run();
            });
      }
      Runnable read = left.add();
      replica
          .store()
          .digestViews(
              range,
              views,
              readsData,
              own -> {
                if (own != null) {
                  digests.put(replica.self(), own);
                }
                read.run();
              });
    }
    left.start();
  }

  private boolean areAllWhole() {
    return !primaryRole.isOver() && members.stream().allMatch(SecondaryLink::isUpToDate);
  }

  private void judge() {
    Digest own = digests.get(replica.self());
    if (own == null
        || !areAllWhole()
        || digests.size() <= members.size()
        || digests.values().stream()
            .anyMatch(other -> other.words().size() != own.words().size())) {
      reply.accept(Answer.Plain.REFUSED);
      return;
    }
    List<Difference> differences = new ArrayList<>();
    Map<SecondaryLink, List<Range>> repairs = new LinkedHashMap<>();
    long grainBytes = range.length() / own.words().size();
    for (int i = 0; i < own.words().size(); i++) {
      Range grain = new Range(range.offset() + i * grainBytes, grainBytes);
      List<SecondaryLink> differing = differingAt(i, own.words().get(i));
      if (areAllAgainstThePrimary(i, differing)) {
        differences.add(new Difference(replica.self(), grain));
        continue;
      }
      for (SecondaryLink member : differing) {
        differences.add(new Difference(member.server, grain));
        if (keepsPrimary) {
          repairs
              .computeIfAbsent(member, first -> new ArrayList<>())
              .addAll(copier.grainsOf(grain));
        }
      }
    }
    repair(differences, repairs);
  }

  /** The primary is then the likely culprit, so its data overwrite nothing, even on request. */
  private boolean areAllAgainstThePrimary(int grain, List<SecondaryLink> differing) {
    return differing.size() > 1
        && differing.size() == members.size()
        && differing.stream().map(member -> word(member, grain)).distinct().count() == 1;
  }

  private List<SecondaryLink> differingAt(int grain, long own) {
    return members.stream()
        .filter(
            member ->
                own != Digest.DAMAGED
                    && word(member, grain) != Digest.DAMAGED
                    && word(member, grain) != own)
        .toList();
  }

  private long word(SecondaryLink member, int grain) {
    return Objects.requireNonNull(digests.get(member.server)).words().get(grain);
  }

  /**
   * Marks the grains first, so that a resync repairs any replica that falls out of sync meanwhile.
   */
  private void repair(List<Difference> differences, Map<SecondaryLink, List<Range>> repairs) {
    repairs.values().forEach(grains -> grains.forEach(replica.store()::mark));
    repairs.replaceAll((member, grains) -> grains.stream().distinct().toList());
    copier.copyAll(repairs, () -> reply.accept(new Answer.Compared(differences)));
  }
}
