package io.sandrift.server.mirroring.state;

import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes and checks the names and ids of sites, mirrors and recovery points. */
public final class Names {

  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?");
  private static final Pattern MIRROR_ID = Pattern.compile("[0-9a-f]{8}");
  private static final Pattern POINT =
      Pattern.compile("mirror-\\d{8}-\\d{6}-([0-9a-f]{8})[0-9a-f]{8}");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private Names() {}

  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /**
   * @param what such as "mirror name"
   */
  public static String requireName(String what, String text) {
    if (!isName(text)) {
      throw MirrorException.invalid(
          "%s '%s' is not 1 to 63 lower-case letters, digits, inner hyphens and dots",
          what, Words.shortened(text, 80));
    }
    return text;
  }

  public static String newMirrorId() {
    return randomHex();
  }

  public static String requireMirrorId(String text) {
    if (!MIRROR_ID.matcher(text).matches()) {
      throw MirrorException.invalid("'%s' is no mirror's id", Words.shortened(text, 80));
    }
    return text;
  }

  /**
   * A point's name has its time for people, its mirror's id for finding the record that holds it,
   * and a random suffix, since a clock may be set back.
   */
  public static String newPoint(String mirrorId, Instant now) {
    return stamped("mirror", now) + "-" + mirrorId + randomHex();
  }

  /** The id of the mirror whose point has this name; empty for any other name. */
  public static Optional<String> mirrorOfPoint(String name) {
    Matcher point = POINT.matcher(name);
    return point.matches() ? Optional.of(point.group(1)) : Optional.empty();
  }

  /** When a point was taken, by the clock of the site that took it. */
  public static Instant timeOfPoint(String name) {
    try {
      return TIME.parse(name.substring("mirror-".length(), name.lastIndexOf('-')), Instant::from);
    } catch (DateTimeParseException noDate) {
      return Instant.EPOCH;
    }
  }

  /** Such as {@code diverged-20270102-091500}. */
  public static String stamped(String prefix, Instant now) {
    return prefix + "-" + TIME.format(now);
  }

  private static String randomHex() {
    return UUID.randomUUID().toString().substring(0, 8);
  }
}
