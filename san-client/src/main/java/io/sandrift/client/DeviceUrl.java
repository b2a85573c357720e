package io.sandrift.client;

import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.iscsi.text.MalformedTextException;
import io.sandrift.iscsi.text.TargetAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The address of an iSCSI device: {@code
 * iscsi://[user%secret@]host[:port][,host[:port]...]/target/lun}.
 *
 * @param portals the addresses to try, in this order; one or more
 * @param lun 0 to 255
 * @param user the CHAP name, or null
 * @param secret the CHAP secret, or null; never shown by {@link #toString}
 */
public record DeviceUrl(
    List<TargetAddress> portals,
    IscsiName target,
    int lun,
    @Nullable String user,
    @Nullable String secret) {

  private static final String SCHEME = "iscsi://";
  private static final String EXPECTED =
      "iscsi://[user%secret@]host[:port][,host[:port]...]/target-name/lun";

  public DeviceUrl {
    portals = List.copyOf(portals);
    if (portals.isEmpty() || lun < 0 || lun > 255) {
      throw new IllegalArgumentException("a device has a portal, and a LUN of 0 to 255");
    }
  }

  /**
   * Parses a URL.
   *
   * @throws IllegalArgumentException if the URL is malformed; the message says what was expected,
   *     and doesn't repeat a secret
   */
  public static DeviceUrl parse(String url) {
    if (!url.startsWith(SCHEME)) {
      throw new IllegalArgumentException("'" + withoutSecret(url) + "' is not " + EXPECTED);
    }
    String rest = url.substring(SCHEME.length());
    String user = null;
    String secret = null;
    int at = endOfUser(rest);
    if (at >= 0) {
      int percent = rest.indexOf('%');
      if (percent < 1 || percent > at) {
        throw new IllegalArgumentException(
            "what stands before the @ is not a user and a secret with a percent sign between");
      }
      user = rest.substring(0, percent);
      secret = rest.substring(percent + 1, at);
      rest = rest.substring(at + 1);
    }
    String[] parts = rest.split("/", -1);
    requireHosts(parts[0]);
    if (parts.length != 3 || parts[1].isEmpty()) {
      throw new IllegalArgumentException("'" + withoutSecret(url) + "' is not " + EXPECTED);
    }
    try {
      return new DeviceUrl(
          portals(parts[0]), IscsiName.parse("the target", parts[1]), lun(parts[2]), user, secret);
    } catch (MalformedTextException e) {
      throw new IllegalArgumentException("'" + withoutSecret(url) + "': " + e.getMessage(), e);
    }
  }

  /**
   * Parses a list of portals, {@code host[:port][,host[:port]...]}, with or without {@code
   * iscsi://} before it.
   *
   * @throws IllegalArgumentException if the list is malformed
   */
  public static List<TargetAddress> parsePortals(String text) {
    String list = text.startsWith(SCHEME) ? text.substring(SCHEME.length()) : text;
    if (list.indexOf('@') >= 0) {
      throw new IllegalArgumentException(
          "'"
              + withoutSecret(text)
              + "' is not host[:port][,host[:port]...]: no user goes before it");
    }
    requireHosts(list);
    if (list.endsWith("/")) {
      list = list.substring(0, list.length() - 1);
    }
    try {
      return portals(list);
    } catch (MalformedTextException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not host[:port][,host[:port]...]: " + e.getMessage(), e);
    }
  }

  /**
   * A host may contain a percent sign only in brackets, where it separates an IPv6 address from its
   * interface.
   */
  private static void requireHosts(String portals) {
    if (portals.replaceAll("\\[[^]]*]", "").indexOf('%') >= 0) {
      throw new IllegalArgumentException(
          "a user and a secret, with a percent sign between, are followed by @ and the host");
    }
  }

  private static List<TargetAddress> portals(String list) throws MalformedTextException {
    List<TargetAddress> portals = new ArrayList<>();
    for (String portal : list.split(",", -1)) {
      portals.add(TargetAddress.parse(portal));
    }
    return portals;
  }

  private static int lun(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("the LUN '" + text + "' is not a number from 0 to 255", e);
    }
  }

  /**
   * Returns the index of the @ that ends the user and the secret, or -1 if the URL has none. A
   * secret may itself contain an @ and slashes, so the last @ counts. A target's name may contain
   * an @ too, but no percent sign precedes that @.
   */
  private static int endOfUser(String text) {
    int last = text.lastIndexOf('@');
    int slash = text.indexOf('/');
    boolean isBeforeHost = slash < 0 || text.indexOf('@') < slash;
    int percent = text.indexOf('%');
    return isBeforeHost || (percent >= 0 && percent < last) ? last : -1;
  }

  /** Removes anything that might be a user or a secret, so that a message can quote the URL. */
  private static String withoutSecret(String url) {
    int at = url.lastIndexOf('@');
    return at < 0 ? url : (url.startsWith(SCHEME) ? SCHEME : "") + "***" + url.substring(at);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(SCHEME);
    for (int i = 0; i < portals.size(); i++) {
      text.append(i == 0 ? "" : ",").append(portals.get(i));
    }
    return text.append('/').append(target).append('/').append(lun).toString();
  }
}
