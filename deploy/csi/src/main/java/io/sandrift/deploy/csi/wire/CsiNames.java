package io.sandrift.deploy.csi.wire;

import io.sandrift.deploy.linux.ShortHash;
import java.util.Locale;
import java.util.regex.Pattern;

/** Converts the names that Kubernetes requests into valid Sandrift volume and snapshot names. */
public final class CsiNames {

  private static final Pattern FORM = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?");
  private static final int MAX_CHARACTERS = 63;

  private CsiNames() {}

  /** Whether a volume or a snapshot can have this name. */
  public static boolean isValid(String name) {
    return FORM.matcher(name).matches();
  }

  /** Returns prefix and name. A name that doesn't fit is shortened, and gets a hash. */
  public static String fitted(String prefix, String name) {
    if (isValid(prefix + name)) {
      return prefix + name;
    }
    String readable =
        prefix + name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-", "");
    String hash = ShortHash.of(name);
    return readable.isEmpty()
        ? hash
        : readable.substring(0, Math.min(readable.length(), MAX_CHARACTERS - hash.length() - 1))
            + "-"
            + hash;
  }

  /** Takes the mark of a deleted volume out of a name: {@code db~1a2b3c4d:s} was {@code db:s}. */
  public static String beforeDeletion(String name) {
    return name.replaceFirst("~[0-9a-f]{8}", "");
  }
}
