package io.sandrift.deploy.demo;

import io.sandrift.load.membership.Member;
import io.sandrift.volume.catalog.VolumeName;

/** The lines that a demo prints at startup. */
final class Banner {

  private Banner() {}

  static String headline(String version, int servers) {
    return "Sandrift "
        + version
        + ": "
        + servers
        + (servers == 1 ? " server is ready" : " servers are ready");
  }

  static String server(Member member, long pid) {
    return "  %s  pid %s  portal %s, admin API http://%s/v1"
        .formatted(member.id(), pid, String.join(", ", member.portals()), member.admin());
  }

  static String line(String label, Object text) {
    return "  %-10s %s".formatted(label, text);
  }

  static String url(String portal, VolumeName volume) {
    return "iscsi://" + portal + "/" + volume.targetName() + "/0";
  }
}
