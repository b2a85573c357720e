// What several pages read.
import { currentLoad } from "./load.js";
import { read } from "./queries.js";

const GAIN_DUE_MILLIS = 30000;

export const readCluster = () => read("/v1/cluster?names=10", ["volumes", "maps", "servers", "alerts"]);
export const awaitsRecovery = () => readCluster()?.awaitsRecovery === true;
export const readAlerts = () => read("/v1/alerts", ["alerts", "servers"])?.alerts;
export const readCapacity = () => read("/v1/capacity", ["volumes", "servers"]);
export const readPolicies = () => read("/v1/policies", ["policies", "servers", "volumes"]);

/** A move's gain is measured some seconds later, and raises no event. So ask more often while one is due. */
export function readAssignments(limit) {
  const every = (seconds) => read(`/v1/assignments?limit=${limit}`, ["sessions", "policies"], { seconds })?.assignments;
  const isDue = ({ kind, at, gain }) => kind === "move" && !gain && Date.now() - Date.parse(at) < GAIN_DUE_MILLIS;
  const all = every();
  return all?.some(isDue) ? every(1) : all;
}

function stateOf(member, load) {
  if (member.health === "gone" || load?.liveness === "dead") return "gone";
  if (member.health !== "ok") return member.health;
  if (!load) return "starting";
  if (load.liveness !== "alive") return load.liveness;
  if (load.aside) return "aside";
  if (load.draining) return load.sessions ? "draining" : "drained";
  return "alive";
}

/** The members, each with `state` and `load`. One that is gone has no load: its last sample means nothing. */
export function readServers() {
  const [cluster, system] = [readCluster(), currentLoad()];
  if (!cluster || !system) return undefined;
  const servers = cluster.servers.map((member) => {
    const load = system.servers.find((each) => each.server === member.id);
    const state = stateOf(member, load);
    const isHeard = state !== "gone" && (state !== "silent" || load?.liveness === "alive");
    return { ...member, state, load: isHeard ? load : undefined };
  });
  return servers.sort((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }));
}

/** What one copy of a volume takes. */
export const usedBytesOf = (volume) => volume.dataBytes ?? volume.allocatedBytes;

export const serverIds = () => (readCluster()?.servers ?? []).map((server) => server.id).sort();

/** The classes that have a policy or a volume, given the answer of /v1/policies. */
export function classNames({ policies = [], volumeCounts = {} } = {}) {
  return [...new Set([...policies.map((policy) => policy.serviceClass), ...Object.keys(volumeCounts)])].sort();
}

export const readPlans = () => read("/v1/repartition/plans", ["plans"])?.plans;
export const isUnderWay = (plan) => ["running", "paused", "going-back"].includes(plan.state);
