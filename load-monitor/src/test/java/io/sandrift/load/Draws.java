package io.sandrift.load;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Generates the random values for one try of a property-based test. All bounds are inclusive.
 *
 * <p>Bugs gather at the edges of a range. So in the first five tries every number and size is the
 * smallest, then the largest, then the nearest to 0, to 1 and to -1. Later, one value in eight is
 * an edge.
 */
public final class Draws {
  private static final int OPENING_TRIES = 5;
  private static final int NUMBERS_SHOWN = 20;

  private final SplittableRandom random;
  private final int attempt;
  private final List<Number> drawn = new ArrayList<>();

  /** What must hold for any values. */
  public interface Property {
    void check(Draws draw) throws Exception;
  }

  private Draws(SplittableRandom random, int attempt) {
    this.random = random;
    this.attempt = attempt;
  }

  /** Makes the opening tries and so many more, all from one of the {@link Seeds}. */
  public static void each(int tries, Property property) {
    Seeds.each(
        1,
        seed -> {
          SplittableRandom random = new SplittableRandom(seed);
          for (int attempt = 0; attempt < OPENING_TRIES + tries; attempt++) {
            Draws draw = new Draws(random.split(), attempt);
            try {
              property.check(draw);
            } catch (Exception | AssertionError e) {
              throw new AssertionError(
                  "try " + attempt + ", which began by drawing " + draw.drawn + ": " + e, e);
            }
          }
        });
  }

  public int anInt() {
    return anInt(Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  public int anInt(int min, int max) {
    return (int) aLong(min, max);
  }

  public long aLong() {
    return aLong(Long.MIN_VALUE, Long.MAX_VALUE);
  }

  public long aLong(long min, long max) {
    long value;
    if (wantsEdge()) {
      value = edge(List.of(min, max, 0L, 1L, -1L, min + 1, max - 1));
    } else {
      value = max == Long.MAX_VALUE ? random.nextLong(min, max) : random.nextLong(min, max + 1);
      // Small numbers would hardly ever come up in a wide range.
      long smaller = value >> random.nextInt(64 - Long.numberOfLeadingZeros(Math.abs(value) | 1));
      value = oneIn(3) && smaller >= min && smaller <= max ? smaller : value;
    }
    return noted(Math.max(min, Math.min(max, value)));
  }

  /** Returns a finite number of any magnitude. */
  public double aDouble() {
    return wantsEdge()
        ? noted(edge(List.of(-Double.MAX_VALUE, Double.MAX_VALUE, 0.0, 1.0, -1.0, 0.01, -0.01)))
        : noted(Math.scalb(random.nextDouble(-1, 1), random.nextInt(aBoolean() ? 20 : 1024)));
  }

  public double aDouble(double min, double max) {
    double value;
    if (wantsEdge()) {
      value = edge(List.of(min, max, 0.0, 1.0, -1.0, min + 0.01, max - 0.01));
    } else {
      double share = Math.pow(random.nextDouble(), oneIn(3) ? 8 : 1);
      value = min + share * (max - min);
      // Round numbers make ties.
      value = aBoolean() ? Math.rint(value * 100) / 100 : value;
    }
    return noted(Math.max(min, Math.min(max, value)));
  }

  /** Returns a seed for a generator. It is an edge only in the opening tries, so none repeats. */
  public long seed() {
    return attempt < OPENING_TRIES ? aLong() : noted(random.nextLong());
  }

  public boolean aBoolean() {
    return random.nextBoolean();
  }

  public boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  /** Chooses evenly, also in the opening tries. */
  public <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @SafeVarargs
  public final <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  public <T> List<T> list(int minSize, int maxSize, Supplier<T> element) {
    return Stream.generate(element).limit(anInt(minSize, maxSize)).toList();
  }

  /** The elements must be made with {@link #oneOf} or letters: an opening try repeats numbers. */
  public <T> List<T> distinct(int minSize, int maxSize, Supplier<T> element) {
    return Stream.generate(element).distinct().limit(anInt(minSize, maxSize)).toList();
  }

  public byte[] bytes(int minLength, int maxLength) {
    byte[] bytes = new byte[anInt(minLength, maxLength)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) anInt(Byte.MIN_VALUE, Byte.MAX_VALUE);
    }
    return bytes;
  }

  public String text(String letters, int minLength, int maxLength) {
    List<String> choices = letters.codePoints().mapToObj(Character::toString).toList();
    return String.join("", list(minLength, maxLength, () -> oneOf(choices)));
  }

  /** Returns ASCII, or any characters of the basic plane. Both include control characters. */
  public String text(int maxLength) {
    int last = aBoolean() ? 0x7f : 0xffff;
    return String.join("", list(0, maxLength, () -> character(last)));
  }

  private String character(int last) {
    char any = (char) anInt(0, last);
    return Character.isSurrogate(any) ? " " : String.valueOf(any);
  }

  private boolean wantsEdge() {
    return attempt < OPENING_TRIES || oneIn(8);
  }

  private <T> T edge(List<T> edges) {
    return attempt < OPENING_TRIES ? edges.get(attempt) : oneOf(edges);
  }

  private <T extends Number> T noted(T value) {
    if (drawn.size() < NUMBERS_SHOWN) {
      drawn.add(value);
    }
    return value;
  }
}
