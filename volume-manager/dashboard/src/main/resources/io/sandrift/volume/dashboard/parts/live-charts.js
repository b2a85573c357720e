// Charts of the last minutes, from the points of `loadPoints`.
import { readPolicies } from "../data/cluster.js";
import { IDLE_PRESSURE } from "../data/load.js";
import { chosen } from "../data/route.js";
import { AXES, chart } from "../ui/chart.js";
import { colourOf, COLOURS, dashOf, GREY } from "../ui/colours.js";
import { sum } from "../ui/format.js";
import { PRESSURE_PARTS } from "../ui/pressure.js";
import { filter } from "../ui/table.js";
import { panel, small } from "../ui/widgets.js";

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
  const lines = serverLines(points, "pressure").map((each) => ({
    ...each,
    values: each.values.map((value) => value && Math.min(1, value)),
  }));
  return panel("Pressure", small("0 is idle, 1 is saturated"), chart(timesOf(points), lines, AXES.ratio));
}

/** With marks, the servers' lines are off at first. */
export function ioChart(points, marks) {
  const [field, axis] = chosen("unit", UNITS) ? ["operationsPerSecond", AXES.count] : ["bytesPerSecond", AXES.rate];
  const all = line(points, "all hosts", GREY, (point) => sum(Object.values(point.servers), (server) => server[field]), {
    isMain: true,
  });
  const servers = serverLines(points, field).map((each) => ({ ...each, isOff: Boolean(marks) }));
  return panel("What hosts get", filter("unit", "Unit", UNITS), chart(timesOf(points), [all, ...servers], { ...axis, marks }));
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
    .map((part, i) => line(points, PRESSURE_PARTS[part], COLOURS[i % COLOURS.length], (point) => point.servers[id]?.parts[part]));
  return panel("What makes up the pressure", tools, chart(timesOf(points), [pressure, ...parts], AXES.ratio));
}
