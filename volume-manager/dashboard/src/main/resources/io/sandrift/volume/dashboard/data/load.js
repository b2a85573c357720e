// The load as the stream tells it, and its last ten minutes.
import { read, redraw } from "./queries.js";

const MOST_POINTS = 600;

/** Below this mean pressure the imbalance is a ratio of noise. */
export const IDLE_PRESSURE = 0.01;

let latest = null;
let streamed = [];
let isShown = false;

export const iopsOf = (load) => (load.readsPerSecond ?? 0) + (load.writesPerSecond ?? 0);
export const throughputOf = (load) => (load.readBytesPerSecond ?? 0) + (load.writtenBytesPerSecond ?? 0);

/** In the form of /v1/load/history. */
function pointOf(load) {
  const figures = (server) => ({
    pressure: server.pressure,
    parts: server.parts,
    operationsPerSecond: iopsOf(server),
    bytesPerSecond: throughputOf(server),
  });
  const alive = load.servers.filter((server) => server.liveness === "alive");
  return {
    at: load.at,
    mean: load.mean,
    imbalance: load.imbalance,
    servers: Object.fromEntries(alive.map((server) => [server.server, figures(server)])),
  };
}

export function takeLoad(load) {
  if (load.at !== latest?.at) streamed = [...streamed.slice(1 - MOST_POINTS), pointOf(load)];
  latest = load;
  if (isShown) redraw();
  isShown = false;
}

/** A page that calls this is drawn again with each sample. */
export function currentLoad() {
  isShown = true;
  return latest ?? read("/v1/load");
}

/** One point a second, the oldest first. */
export function loadPoints(seconds) {
  isShown = true;
  const stored = read(`/v1/load/history?points=${seconds}`, [], { seconds: Infinity, slot: "points" })?.points ?? [];
  const storedUntil = stored.length ? Date.parse(stored.at(-1).at) : 0;
  const points = [...stored, ...streamed.filter((point) => Date.parse(point.at) > storedUntil)];
  const from = Date.parse(points.at(-1)?.at) - seconds * 1000;
  return points.filter((point) => Date.parse(point.at) >= from);
}
