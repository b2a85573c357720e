// A volume's use beside its limits, its properties, and how to mount it.
import { actionButton } from "../../actions/dialog.js";
import { labelVolume } from "../../actions/life.js";
import { describeLimits, limitVolume } from "../../actions/limits.js";
import { setCacheMode, setClass, setCompression, setDiskClass, setLocality } from "../../actions/volumes.js";
import { usedBytesOf } from "../../data/cluster.js";
import { recentAnswers } from "../../data/recent.js";
import { age, backupState, readBackups } from "../../parts/backups.js";
import { mirrorLink } from "../../parts/mirrors.js";
import { labelLinks, limitMeter } from "../../parts/volumes.js";
import { AXES, chart } from "../../ui/chart.js";
import { COLOURS } from "../../ui/colours.js";
import { box } from "../../ui/dom.js";
import { count, many, micros, percent, rate, setRate, size } from "../../ui/format.js";
import {
  copyable,
  empty,
  facts,
  figures,
  link,
  meter,
  moment,
  notice,
  panel,
  prose,
  row,
  small,
  soft,
  volumeLink,
} from "../../ui/widgets.js";

const MOST_NAMED = 6;
const BACKUPS_SECONDS = 30;

function usedFigure(volume) {
  const used = usedBytesOf(volume);
  if (volume.countedAt)
    return ["Size", size(volume.sizeBytes), ["its use is counted with ", volumeLink(volume.countedAt)]];
  const included = volume.relatives ? ", with clones" : volume.snapshots ? ", with snapshots" : "";
  return [`Used${included}`, size(used), `of ${size(volume.sizeBytes)}`, meter(used / volume.sizeBytes, "Space used")];
}

const useFigure = (name, used = 0, limit, format, formatLimit = format) => [
  name,
  format(used),
  limit ? `limit ${formatLimit(limit)}` : "no limit",
  limitMeter(used, limit),
];

function limitsPanel(volume) {
  const own = describeLimits(volume);
  const inForce = Object.entries(describeLimits(volume.limits)).map(([label, value]) => [
    label,
    [value, value !== own[label] && small(` from class ${volume.serviceClass}`)],
  ]);
  const waiting = volume.use?.limitedShare >= 0.01 && `${percent(volume.use.limitedShare)} of its commands' time`;
  return panel(
    "Limits",
    actionButton(limitVolume, volume.name),
    facts({ ...Object.fromEntries(inForce), "Waiting for the limit": waiting }),
  );
}

const placeName = ({ server, disk }) => (disk ? `${server}:${disk}` : server);
const sumOf = (places, field) => places.reduce((sum, place) => sum + (place[field] ?? 0), 0);

function describePlaces(places, field, all) {
  const names = places.slice(0, MOST_NAMED).map(placeName).join(", ");
  const more = places.length > MOST_NAMED ? ` and ${places.length - MOST_NAMED} more` : "";
  return `${count(sumOf(places, field))} of ${count(sumOf(all, "copies"))} partition copies, at ${names}${more}`;
}

function placeFacts({ places = [] }) {
  const classes = [...new Set(places.map((place) => place.diskClass))];
  const on = (name) => places.filter((place) => place.diskClass === name);
  return Object.fromEntries(
    classes.map((name) => [`On ${name ?? "unknown disks"}`, describePlaces(on(name), "copies", places)]),
  );
}

function placeNotices({ places = [], diskClass }) {
  const strays = places.filter((place) => place.outsideClass);
  const aside = places.filter((place) => place.aside > 0);
  return [
    strays.length > 0 &&
      notice(
        "warn",
        `Outside the class ${diskClass}: ${describePlaces(strays, "copies", places)}.`,
        soft(`In the mode full, the planner moves them once ${diskClass} has room.`),
      ),
    aside.length > 0 && notice("warn", `Set aside: ${describePlaces(aside, "aside", places)}.`),
  ];
}

function lastBackups({ name }) {
  const states = readBackups(BACKUPS_SECONDS)?.volumes.filter((each) => each.volume === name);
  const tab = (words) => link(`#/volumes/${name}/backups`, words);
  return states?.length === 0 ? tab("none") : states?.map((each) => row(tab(`${age(each.taken)}, at ${each.target}`), backupState(each)));
}

function propertiesPanel(volume) {
  const { origin, relatives, mirror, compressed } = volume;
  return panel(
    "Properties",
    [labelVolume, setClass, setCacheMode, setDiskClass, setLocality, setCompression].map((action) => actionButton(action, volume.name)),
    facts({
      Size: `${size(volume.sizeBytes)}, in blocks of ${size(volume.blockBytes)}`,
      Copies: volume.redundancy?.summary ?? volume.replicas,
      "Service class": link("#/classes", volume.serviceClass),
      Labels: labelLinks(volume),
      Snapshots: volume.snapshots,
      "Last backup": lastBackups(volume),
      Mirror: mirror && [mirrorLink(mirror.name), `, with ${mirror.pair}; ${mirror.departed ? "this volume has left it" : `${mirror.role} here`}`],
      "Clone of": origin && (origin.name ? volumeLink(origin.name) : (volume.from ?? "a deleted snapshot")),
      "Copy of": !origin && volume.from,
      "Shares data with":
        relatives &&
        row(
          relatives.names.map(volumeLink),
          relatives.count > relatives.names.length && `(${count(relatives.count)} in all)`,
        ),
      Stripes: `${size(volume.stripeUnitBytes)} over ${many(volume.partitions, "partition")}`,
      Multipath: volume.multipath ? "on" : "off",
      "Cache mode": volume.cacheMode,
      "Disk class": volume.diskClass,
      ...placeFacts(volume),
      Locality: volume.locality,
      Compression: volume.compression,
      Compressed: compressed && `${size(compressed.plainBytes)} are stored in ${size(compressed.storedBytes)}, in all copies`,
      "Served without forwarding": volume.sessions > 0 && volume.localShare != null && percent(volume.localShare),
      Created: moment(volume.created),
    }),
  );
}

function mountPanel({ name, urls, target }) {
  if (!urls.length) return panel("Mount it", null, empty("It is not online at this server."));
  const portal = urls[0].split("/")[2];
  return panel(
    "Mount it",
    null,
    small("As root: the first line on a server, and the second on a Linux host with Sandrift"),
    copyable(`sandrift attachment token ${name}`),
    copyable(`sandrift host attach --format ext4 --mount /mnt/${name}`),
    small("On an allowed Linux host without Sandrift"),
    copyable(`iscsiadm -m discovery -t sendtargets -p ${portal}\niscsiadm -m node -T ${target} --login`),
    small("For QEMU, libiscsi and the Sandrift client"),
    copyable(urls.join("\n")),
  );
}

const CHARTS = [
  ["IOPS", "iops", AXES.count],
  ["Throughput", "bytesPerSecond", AXES.rate],
  ["Latency", "latencyMicros", AXES.latency],
];

function useCharts(volume) {
  const answers = recentAnswers("volume", volume).filter(({ answer }) => answer.id === volume.id);
  const times = answers.map(({ at }) => at);
  const draw = ([label, field, axis]) => {
    const values = answers.map(({ answer }) => answer.use?.[field] ?? null);
    return panel(label, small("Since you opened this page"), chart(times, [{ label, values, colour: COLOURS[0], isMain: true }], axis));
  };
  return (volume.sessions > 0 || answers.some(({ answer }) => answer.sessions > 0)) && box("cards charts", CHARTS.map(draw));
}

export function summaryTab(volume) {
  const { use, limits, redundancy } = volume;
  return [
    volume.missing && notice("warn", `The figures are incomplete: ${volume.missing}`),
    redundancy?.away.length > 0 &&
      notice("warn", redundancy.summary, redundancy.advice && soft(prose(redundancy.advice))),
    ...placeNotices(volume),
    figures(
      usedFigure(volume),
      useFigure("IOPS", use?.iops, limits?.maxIops, count),
      useFigure("Throughput", use?.bytesPerSecond, limits?.maxBytesPerSecond, rate, setRate),
      ["Latency", use?.latencyMicros ? micros(use.latencyMicros) : "–", `mean; ${many(volume.sessions, "session")}`],
    ),
    useCharts(volume),
    box("columns", propertiesPanel(volume), limitsPanel(volume)),
    mountPanel(volume),
  ];
}
