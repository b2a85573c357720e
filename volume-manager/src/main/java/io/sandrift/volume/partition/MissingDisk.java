package io.sandrift.volume.partition;

import io.sandrift.load.membership.ServerId;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Creates and recognizes the placeholder server id that represents a lost disk in partition maps,
 * after a server's data directory was replaced by an older one.
 *
 * <p>An in-sync set can't be empty, so the placeholder takes the server's place where the lost
 * directory had the only replica in sync. It never answers, and so the partition waits for {@code
 * sandrift volume recover}.
 */
public final class MissingDisk {
  private static final String PREFIX = "newer-disk-of-";
  private static final int NAME_CHARACTERS_KEPT = 48;

  private MissingDisk() {}

  public static ServerId of(ServerId server) {
    String name = server.value();
    return new ServerId(
        PREFIX
            + (name.length() > NAME_CHARACTERS_KEPT
                ? name.substring(0, NAME_CHARACTERS_KEPT) + "0"
                : name));
  }

  public static boolean isPlaceholder(ServerId server) {
    return server.value().startsWith(PREFIX);
  }

  /** Rewords the placeholders in a message for users, who would mistake them for servers. */
  public static String inWords(String text) {
    return text.replaceAll(PREFIX + "([a-z0-9-]+)", "$1's lost disk");
  }

  /** The real servers among these. */
  public static Set<ServerId> without(Collection<ServerId> servers) {
    return servers.stream()
        .filter(server -> !isPlaceholder(server))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
