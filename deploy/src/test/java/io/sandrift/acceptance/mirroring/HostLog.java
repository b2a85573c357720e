package io.sandrift.acceptance.mirroring;

import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The log of what the hosts of one mirror wrote at both sites, and of the answers. It judges all
 * that is read, and throws an {@link AssertionError} when a demand is violated.
 *
 * <p>Each step begins after the former has ended, so a site's states form a line of moments. A
 * forced promotion continues from an older moment, which makes the log a tree. It does no I/O, and
 * is safe for all threads. Times are those of {@link System#nanoTime}.
 */
final class HostLog {

  /** The state of all volumes after a step. */
  static final class Moment {
    private final @Nullable Moment parent;
    private final HostStep step;
    private final HostStep undo;
    private final long hash;
    private final String site;
    private final LocalTime begun = LocalTime.now(ZoneId.systemDefault());
    private long acknowledgedAt = Long.MAX_VALUE;

    /** The moment whose step this one has only a part of. */
    private @Nullable Moment partOf;

    private Moment(@Nullable Moment parent, HostStep step, HostStep undo, long hash, String site) {
      this.parent = parent;
      this.step = step;
      this.undo = undo;
      this.hash = hash;
      this.site = site;
    }

    private boolean includes(Moment other) {
      Moment each = this;
      while (each != null && each != other) {
        each = each.parent;
      }
      return each != null;
    }

    @Override
    public String toString() {
      return parent == null ? "[the empty volumes]" : "[%s at %s, %s]".formatted(step, site, begun);
    }
  }

  /** What a site's host knows of its volumes. */
  private static final class Line {
    final BlockImage image;
    Moment head;

    /** A step that wasn't acknowledged, and may or may not have been applied. */
    @Nullable Moment pending;

    Line(Moment head) {
      this.head = head;
      this.image = imageOf(head);
    }

    boolean endsAt(Moment moment) {
      return moment == head || (pending != null && (moment == pending || moment.partOf == pending));
    }
  }

  private final List<Moment> moments = new ArrayList<>();
  private final Map<String, Line> lines = new HashMap<>();

  /** The only site that may acknowledge writes, unless the sites are split. */
  private String owner;

  private long ownedSince = Long.MIN_VALUE;
  private boolean isSplit;

  /** The oldest moment that the other site may open with; null if no forced promotion is due. */
  private @Nullable Moment forcedFloor;

  private int lastNumber;

  HostLog(String activeSite) {
    HostStep nothing = HostStep.of(0, 0, 1, 0);
    moments.add(new Moment(null, nothing, nothing, 0, activeSite));
    lines.put(activeSite, new Line(moments.get(0)));
    owner = activeSite;
  }

  synchronized int nextNumber() {
    return ++lastNumber;
  }

  /**
   * Judges what a host has read after its login. Its next steps continue from there.
   *
   * @param readSince when the host began to log in
   * @return false if the other site has opened meanwhile, so that the host must begin again
   */
  synchronized boolean opened(String site, BlockImage image, long readSince) {
    String what = "what " + site + " opened with";
    Moment moment;
    if (forcedFloor != null && !site.equals(owner)) {
      moment = requireNoOlder(what, image, forcedFloor);
      forcedFloor = null;
    } else if (isSplit) {
      moment = requireEnd(what, image, lines.get(site));
    } else if (!site.equals(owner) && readSince < ownedSince) {
      return false;
    } else {
      moment = requireEnd(what, image, lines.get(owner));
      owner = site;
      ownedSince = System.nanoTime();
    }
    if (moment.partOf != null) {
      moments.add(moment);
    }
    lines.put(site, new Line(moment));
    return true;
  }

  /** Notes a step before it is sent. */
  synchronized void begin(String site, HostStep step) {
    Line line = lines.get(site);
    HostStep undo = line.image.apply(step);
    line.pending = new Moment(line.head, step, undo, line.image.hash(), site);
    moments.add(line.pending);
  }

  synchronized void acknowledged(String site) {
    Line line = lines.get(site);
    line.head = line.pending;
    line.pending = null;
    line.head.acknowledgedAt = System.nanoTime();
    // An answer may arrive late, for a write that the other site has.
    if (!isSplit && !site.equals(owner) && !lines.get(owner).head.includes(line.head)) {
      throw new AssertionError(
          "both sites acknowledge writes: %s took %s after %s had opened"
              .formatted(site, line.head, owner));
    }
  }

  /** Returns what a site's volumes hold; null while the outcome of a step is unknown. */
  synchronized @Nullable BlockImage contents(String site) {
    Line line = lines.get(site);
    return line.pending == null ? imageOf(line.head) : null;
  }

  /** Returns the active site's last moment that was acknowledged before a time. */
  synchronized Moment acknowledgedBefore(long time) {
    Moment moment = lines.get(owner).head;
    while (moment.parent != null && moment.acknowledgedAt >= time) {
      moment = moment.parent;
    }
    return moment;
  }

  /** Lets the standby open with any moment from the floor on, and both sites take writes. */
  synchronized void split(Moment floor) {
    isSplit = true;
    forcedFloor = floor;
  }

  /** Ends a split, once the other site is demoted and its host has stopped. */
  synchronized void rejoin(String survivor) {
    isSplit = false;
    owner = survivor;
    ownedSince = System.nanoTime();
  }

  /** Demands that a site that has lost a split still has all writes that it acknowledged. */
  synchronized void requirePreserved(String site, List<BlockImage> snapshots) {
    Line line = lines.get(site);
    if (!lines.get(owner).head.includes(line.head)
        && snapshots.stream()
            .flatMap(image -> momentsOf("a snapshot at " + site, image).stream())
            .noneMatch(line::endsAt)) {
      throw new AssertionError(
          "writes are destroyed: neither the volumes nor %d snapshots have %s"
              .formatted(snapshots.size(), line.head));
    }
  }

  /** Demands that an image is one moment, which includes the floor. */
  synchronized Moment requireNoOlder(String what, BlockImage image, Moment floor) {
    List<Moment> found = momentsOf(what, image);
    return found.stream()
        .filter(moment -> moment.includes(floor))
        .findFirst()
        .orElseThrow(
            () ->
                new AssertionError(
                    "%s is older than the status said: it is %s, and lacks %s"
                        .formatted(what, found.get(0), floor)));
  }

  private Moment requireEnd(String what, BlockImage image, Line line) {
    List<Moment> found = momentsOf(what, image);
    return found.stream()
        .filter(line::endsAt)
        .findFirst()
        .orElseThrow(
            () ->
                new AssertionError(
                    "writes are lost: %s is %s, but the last acknowledged step is %s"
                        .formatted(what, found.get(0), line.head)));
  }

  /** Returns at least one moment: the whole ones first, and among those the newest. */
  private List<Moment> momentsOf(String what, BlockImage image) {
    List<Moment> whole = new ArrayList<>();
    List<Moment> torn = new ArrayList<>();
    for (int i = moments.size() - 1; i >= 0; i--) {
      Moment moment = moments.get(i);
      if (moment.hash == image.hash()) {
        whole.add(moment);
      } else if (isPartOf(moment, image)) {
        Moment part =
            new Moment(
                moment.parent, image.part(moment.step), moment.undo, image.hash(), moment.site);
        part.partOf = moment;
        torn.add(part);
      }
    }
    whole.addAll(torn);
    if (whole.isEmpty()) {
      throw new AssertionError(what + " is no moment of the hosts' log: " + differences(image));
    }
    return whole;
  }

  private static boolean isPartOf(Moment moment, BlockImage image) {
    HostStep step = moment.step;
    if (step.isAtomic() || moment.parent == null || moment.parent.hash == image.hash()) {
      return false;
    }
    for (int i = 0; i < step.blocks(); i++) {
      int found = image.number(step.volume(), step.first() + i);
      if (found != step.numbers()[i] && found != moment.undo.numbers()[i]) {
        return false;
      }
    }
    HostStep undo = image.apply(step);
    boolean isRestEqual = image.hash() == moment.hash;
    image.apply(undo);
    return isRestEqual;
  }

  /** Compares an image with the moment of the newest write in it. */
  private String differences(BlockImage image) {
    Moment newest =
        moments.stream()
            .filter(each -> !each.step.isAtomic())
            .filter(each -> image.number(each.step.volume(), each.step.first()) == numberOf(each))
            .max(Comparator.comparingInt(HostLog::numberOf))
            .orElse(moments.get(0));
    BlockImage expected = imageOf(newest);
    StringBuilder text = new StringBuilder("compared with " + newest);
    for (int i = 0; i < BlockImage.VOLUMES; i++) {
      int volume = i;
      List<String> blocks =
          IntStream.range(0, BlockImage.MAX_BLOCKS)
              .filter(block -> image.number(volume, block) != expected.number(volume, block))
              .mapToObj(
                  block ->
                      "block %d has %d for %d"
                          .formatted(
                              block, image.number(volume, block), expected.number(volume, block)))
              .toList();
      text.append(
          "; %d blocks of volume %d differ %s"
              .formatted(blocks.size(), volume, blocks.stream().limit(3).toList()));
    }
    return text.toString();
  }

  private static int numberOf(Moment moment) {
    return moment.step.numbers()[0];
  }

  private static BlockImage imageOf(Moment moment) {
    Deque<HostStep> steps = new ArrayDeque<>();
    for (Moment each = moment; each != null; each = each.parent) {
      steps.push(each.step);
    }
    BlockImage image = new BlockImage();
    steps.forEach(image::apply);
    return image;
  }

  /** Returns a line for each step. */
  synchronized List<String> transcript() {
    return moments.stream()
        .map(each -> each + (each.acknowledgedAt == Long.MAX_VALUE ? " not acknowledged" : ""))
        .toList();
  }
}
