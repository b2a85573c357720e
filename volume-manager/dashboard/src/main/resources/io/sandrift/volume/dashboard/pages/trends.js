// Capacity, load and latency over up to 30 days, and when the disks will be full.
import { withQuery } from "../data/api.js";
import { readCapacity, serverIds } from "../data/cluster.js";
import { isNotFound, read } from "../data/queries.js";
import { chosen, route } from "../data/route.js";
import { capacityFigures, untilFull, usedCell } from "../parts/capacity.js";
import { AXES, chart } from "../ui/chart.js";
import { COLOURS } from "../ui/colours.js";
import { commandLine } from "../ui/command.js";
import { box } from "../ui/dom.js";
import { size } from "../ui/format.js";
import { asChoices, column, filter, numberColumn, table } from "../ui/table.js";
import { copyable, empty, figures, loading, notice, pageHead, panel, serverLink } from "../ui/widgets.js";

const RANGES = { "1h": "Last hour", "24h": "Last 24 hours", "7d": "Last 7 days", "30d": "Last 30 days" };
const USUAL_RANGE = "24h";

/** Title, axis, and the labels of the series, the main one first. */
const CHARTS = [
  ["Space", AXES.size, { usedBytes: "used", capacityBytes: "capacity", promisedBytes: "provisioned" }],
  ["Latency", AXES.latency, { latencyP50Micros: "p50", latencyP99Micros: "p99" }],
  ["IOPS", AXES.count, { operationsPerSecond: "IOPS" }],
  ["Throughput", AXES.rate, { bytesPerSecond: "throughput" }],
  ["Pressure", AXES.ratio, { pressure: "mean", peakPressure: "peak" }],
  ["Sessions", AXES.count, { sessions: "sessions" }],
];

const SERVER_COLUMNS = [
  column("Server", (disk) => serverLink(disk.id)),
  column("Used", usedCell),
  numberColumn("Free", (disk) => size(disk.freeBytes), { kind: "wide" }),
  numberColumn("Provisioned", (disk) => size(disk.promisedBytes), { kind: "wide" }),
  numberColumn("Growth a day", (disk) => size(disk.growthBytesPerDay), { kind: "wide" }),
  numberColumn("Until full", untilFull),
];

function trendChart({ at, series }, [title, axis, labels]) {
  // A promise far above the capacity would flatten the other lines.
  const isOff = (name) => name === "promisedBytes" && series.promisedBytes.at(-1) > 4 * series.capacityBytes.at(-1);
  const lines = Object.entries(labels).map(([name, label], i) => ({
    label,
    values: series[name],
    colour: COLOURS[i],
    isMain: i === 0,
    isOff: isOff(name),
  }));
  return panel(title, null, chart(at, lines, axis));
}

export function trendsPage() {
  const wanted = { since: chosen("since", RANGES, USUAL_RANGE), server: route().query.server };
  const trends = read(withQuery("/v1/trends", wanted), [], { seconds: 30, slot: "trends" });
  const capacity = readCapacity();
  return [
    pageHead("Trends", {
      actions: [
        filter("server", "Server", { "": "Whole cluster", ...asChoices(serverIds()) }),
        filter("since", "Time range", RANGES, USUAL_RANGE),
      ],
    }),
    capacity?.warnings.map((warning) => notice("warn", warning)),
    figures(...capacityFigures(wanted.server ? capacity?.servers.find((disk) => disk.id === wanted.server) : capacity)),
    trends
      ? box(
          "columns",
          CHARTS.map((each) => trendChart(trends, each)),
        )
      : isNotFound("trends")
        ? empty(`${wanted.server} has no trends to show.`)
        : loading(),
    panel("Space of each server", null, table(SERVER_COLUMNS, capacity?.servers)),
    copyable(commandLine(["cluster", "trends", wanted])),
  ];
}
