// Is all well, who is served where, how busy is it, and how much space is left?
import { actionButton } from "../actions/dialog.js";
import { operationLine } from "../actions/progress.js";
import { createVolume } from "../actions/volumes.js";
import { readCapacity, readCluster, readServers } from "../data/cluster.js";
import { hasRole } from "../data/connection.js";
import { iopsOf, loadPoints, throughputOf } from "../data/load.js";
import { MIRRORS_PATH, readMirrors } from "../data/mirrors.js";
import { errorOf, read } from "../data/queries.js";
import { capacityFigures, usedCell } from "../parts/capacity.js";
import { demoPanel, isGainToldByDemo } from "../parts/demo.js";
import { serverBadges } from "../parts/disks.js";
import { findingsOf, healthNotice, unreportedTroubles } from "../parts/health.js";
import { lanesPanel } from "../parts/lanes.js";
import { ioChart, pressureChart } from "../parts/live-charts.js";
import { mirrorsSummary, mirrorWarnings } from "../parts/mirror-health.js";
import { readMoves } from "../parts/moves.js";
import { volumeBadges } from "../parts/volumes.js";
import { box, make } from "../ui/dom.js";
import { count, many, micros, rate, ratio, size, sum } from "../ui/format.js";
import { isSaturated, pressureWords } from "../ui/pressure.js";
import { column, numberColumn, table } from "../ui/table.js";
import {
  badge,
  empty,
  figures,
  gauge,
  link,
  loading,
  moment,
  pageHead,
  panel,
  prose,
  row,
  serverLink,
  stateBadge,
  volumeLink,
} from "../ui/widgets.js";

const CHART_SECONDS = 300;
const TOP_VOLUMES = 5;

const pressureCell = (load) =>
  box("with-meter", isSaturated(load) ? pressureWords(load) : ratio(load.pressure), gauge(load.pressure, "Pressure"));

const SERVER_COLUMNS = [
  column("Server", (server) => serverLink(server.id)),
  column("State", (server) => row(serverBadges(server))),
  column("Pressure", ({ load }) => (load ? pressureCell(load) : "–"), { kind: "text" }),
  column("Used", ({ load }) => usedCell(load), { kind: "wide" }),
  numberColumn("Sessions", ({ load }) => (load ? count(load.sessions) : "–"), { kind: "wide" }),
];

const VOLUME_COLUMNS = [
  column("Most sessions", (volume) => volumeLink(volume.name), { kind: "name" }),
  column("State", (volume) => row(volumeBadges(volume))),
  numberColumn("Size", (volume) => size(volume.sizeBytes), { kind: "wide" }),
  numberColumn("IOPS", (volume) => count(volume.use?.iops ?? 0)),
  numberColumn("Sessions", (volume) => count(volume.sessions), { kind: "wide" }),
];

const readTopVolumes = () => read(`/v1/volumes?sort=-sessions&limit=${TOP_VOLUMES}`, ["volumes", "maps", "sessions"])?.volumes;

function volumesPanel({ volumeCounts, zookeeper }, unreported) {
  const counts = { ...volumeCounts };
  for (const { replicas, redundancy } of unreported) {
    counts[replicas > 1 ? "whole" : "single-copy"]--;
    counts[redundancy.state]++;
  }
  const states = Object.entries(counts).filter(([, number]) => number > 0);
  const top = () =>
    table(VOLUME_COLUMNS, readTopVolumes(), {
      key: (volume) => volume.name,
      none: empty("There is no volume yet.", actionButton(createVolume)),
    });
  return panel(
    "Volumes",
    states.map(([state, number]) =>
      link(state === "unconfirmed" ? "#/volumes" : `#/volumes?state=${state}`, stateBadge(state, `${count(number)} `)),
    ),
    zookeeper.connected ? top() : empty("Volumes can't be listed until ZooKeeper is back."),
  );
}

function alertsPanel(cluster) {
  const alerts = findingsOf(cluster).filter(({ alert }) => alert);
  const line = ({ alert, level, since, summary, procedure }) =>
    make(
      "li",
      {},
      moment(since),
      make("p", {}, badge(alert, level === "problem" ? "bad" : "warn"), " ", prose(summary), " ", link(procedure, "What to do")),
    );
  return (
    alerts.length > 0 &&
    panel(
      "Alerts",
      hasRole("admin") && link("#/history?kind=alert", "Earlier alerts"),
      make("ul", { class: "feed" }, alerts.map(line)),
    )
  );
}

function operationsPanel() {
  const operations = read("/v1/operations?state=running", ["plans", "servers"])?.operations ?? [];
  return operations.length > 0 && panel("In progress", null, operations.map(operationLine));
}

export function overviewPage() {
  const [cluster, servers, capacity, points] = [
    readCluster(),
    readServers(),
    readCapacity(),
    loadPoints(CHART_SECONDS),
  ];
  const head = pageHead("Overview", { actions: actionButton(createVolume, null, "primary") });
  const mirrors = readMirrors()?.mirrors;
  if (!servers || !(mirrors || errorOf(MIRRORS_PATH))) return [head, loading()];
  const loads = servers.map((server) => server.load).filter(Boolean);
  const isConnected = cluster.zookeeper.connected;
  const unreported = unreportedTroubles(cluster, (isConnected && readTopVolumes()) || []);
  const slowest = Math.max(0, ...loads.map((load) => load.latencyP99Micros ?? 0));
  return [
    head,
    demoPanel(),
    healthNotice(cluster, servers, unreported, mirrors ? mirrorWarnings(mirrors) : [{ tone: "warn", text: "The state of the mirrors is unknown" }]),
    alertsPanel(cluster),
    mirrorsSummary(mirrors ?? []),
    isConnected && lanesPanel(servers, { showsGain: !isGainToldByDemo() }),
    figures(
      [
        "IOPS",
        count(sum(loads, iopsOf)),
        `from ${many(
          sum(loads, (load) => load.sessions),
          "session",
        )}`,
      ],
      [
        "Throughput",
        rate(sum(loads, throughputOf)),
        `${rate(sum(loads, (load) => load.writtenBytesPerSecond))} written`,
      ],
      ["Latency, p99", slowest ? micros(slowest) : "–", "at the slowest server"],
      ...capacityFigures(capacity),
    ),
    isConnected && operationsPanel(),
    box(
      "columns",
      ioChart(points, isConnected ? readMoves(points).filter((move) => move.number) : []),
      pressureChart(points),
      panel("Servers", link("#/servers", "Details"), table(SERVER_COLUMNS, servers, { key: (server) => server.id })),
      volumesPanel(cluster, unreported),
    ),
  ];
}
