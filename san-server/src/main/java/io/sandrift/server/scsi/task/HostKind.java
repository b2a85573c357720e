package io.sandrift.server.scsi.task;

import java.util.Locale;

/**
 * The kind of a host's operating system, recognised by its initiator name. ESXi and Windows need
 * some responses that differ from those for other hosts.
 */
public enum HostKind {
  ESXI,
  WINDOWS,
  OTHER;

  public static HostKind of(String initiatorName) {
    String name = initiatorName.toLowerCase(Locale.ROOT);
    if (name.startsWith("iqn.1998-01.com.vmware")) {
      return ESXI;
    }
    return name.startsWith("iqn.1991-05.com.microsoft") ? WINDOWS : OTHER;
  }
}
