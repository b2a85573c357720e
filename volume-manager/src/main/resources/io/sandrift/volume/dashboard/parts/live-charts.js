// Charts of the last minutes, from the points of `loadPoints`.
import { readPolicies } from "../data/cluster.js";
import { IDLE_PRESSURE } from "../data/load.js";
import { chosen } from "../data/route.js";
import { AXES, chart } from "../ui/chart.js";
import { colourOf, COLOURS, dashOf, GREY } from "../ui/colours.js";
import { sum } from "../ui/format.js";
import { filter } from "../ui/table.js";
import { panel, small } from "../ui/widgets.js";

export const PRESSURE_PARTS = {
  depth: "Commands under way, against the number at which latency climbs",
  latency: "99th percentile, against that without load",
  network: "Network in use",
  storage: "Bytes to flush, flush time and stalls",
  cpu: "Processors; counts when nearly all are busy",
  link: "Waiting on the network to the hosts; 5 ms are 1",
  peers: "Waiting on the network to other servers; 5 ms are 1",
  disk: "Waiting for the disks; 10 ms are 1",
  processor: "Waiting for a processor; 10 ms are 1",
  errors: "Commands that fail; 1 % is 1",
};

const UNITS = { "": "Throughput", iops: "IOPS" };

const timesOf = (points) => points.map((point) => Date.parse(point.at) / 1000);
const line = (points, label, colour, value, more) => ({
  label,
  colour,
  values: points.map((point) => value(point) ?? null),
  ...more,
});
const threshold = (points, label, value) => line(points, label, GREY, () => value, { dash: [4, 4], isThreshold: true });

function serverLines(points, field) {
  const ids = [...new Set(points.flatMap((point) => Object.keys(point.servers)))].sort();
  return ids.map((id) => line(points, id, colourOf(id), (point) => point.servers[id]?.[field], { dash: dashOf(id) }));
}

export function pressureChart(points) {
  return panel(
    "Pressure",
    small("0 is idle, 1 is saturated"),
    chart(timesOf(points), serverLines(points, "pressure"), AXES.ratio),
  );
}

export function ioChart(points) {
  const [field, axis] = chosen("unit", UNITS) ? ["operationsPerSecond", AXES.count] : ["bytesPerSecond", AXES.rate];
  const all = line(points, "all", GREY, (point) => sum(Object.values(point.servers), (server) => server[field]), {
    isMain: true,
  });
  return panel(
    "Reads and writes",
    filter("unit", "Unit", UNITS),
    chart(timesOf(points), [all, ...serverLines(points, field)], axis),
  );
}

export function imbalanceChart(points) {
  const adaptive = readPolicies()?.policies.find((policy) => policy.policy === "adaptive");
  const lines = [
    line(points, "imbalance", COLOURS[0], (point) => (point.mean < IDLE_PRESSURE ? null : point.imbalance), {
      isMain: true,
    }),
  ];
  if (adaptive) lines.push(threshold(points, "moves begin above", Number(adaptive.parameters.enter)));
  return panel(
    "Imbalance",
    small("Highest over mean pressure"),
    chart(timesOf(points), lines, { ...AXES.ratio, floor: 1, leastTop: 1.4 }),
  );
}

export function partsChart(points, id, tools) {
  const pressure = line(points, "pressure", GREY, (point) => point.servers[id]?.pressure, { isMain: true });
  const parts = Object.keys(PRESSURE_PARTS)
    .filter((part) => points.some((point) => point.servers[id]?.parts[part] >= IDLE_PRESSURE))
    .map((part, i) => line(points, part, COLOURS[i % COLOURS.length], (point) => point.servers[id]?.parts[part]));
  return panel("What makes up the pressure", tools, chart(timesOf(points), [pressure, ...parts], AXES.ratio));
}
