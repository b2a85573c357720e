// How a volume's state and use are shown, in lists and on its page.
import { readCluster } from "../data/cluster.js";
import { badge, link, meter, row, stateBadge } from "../ui/widgets.js";

/** A volume is at its limit if its commands spend this share of their time waiting for it. */
const LIMITED_SHARE = 0.2;

export const isStandby = (mark) => mark?.id === "standby";
export const isMirrorStandby = (mark) => mark?.id === "mirror";

export function volumeBadges({ name, redundancy, use, import: importing, mirror, copy, damaged, protected: isProtected }) {
  const unfinished = importing ?? copy;
  // Without ZooKeeper the volume's own record may be old; the cluster's status is not.
  const unserved = ["unreachable", "failing-over"].find((state) => readCluster()?.volumes?.[state]?.includes(name));
  const state = unserved ?? redundancy?.state ?? "opening";
  return [
    mirror?.departed
      ? badge("left its mirror", "warn")
      : unfinished && (isStandby(importing) || isMirrorStandby(importing) ? badge("standby", "info") : badge("incomplete", "warn")),
    !(unfinished && state === "whole") && stateBadge(state),
    damaged && badge("damaged", "warn"),
    use?.limitedShare > LIMITED_SHARE && stateBadge("at-limit"),
    isProtected && badge("protected", "info"),
  ];
}

/** Each leads to the volumes that have it. Nothing if there are none. */
export function labelLinks({ labels = {} }) {
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return pairs.length > 0 && row(pairs.map((pair) => link(`#/volumes?label=${encodeURIComponent(pair)}`, badge(pair))));
}

export const limitMeter = (used, limit) =>
  limit > 0 && meter(used / limit, "Use of the limit", used > 0.9 * limit ? "warn" : "");
