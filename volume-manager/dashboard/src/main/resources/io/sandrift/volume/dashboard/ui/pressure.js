// A server's pressure in words. Above 1 the number says little, so it gives way to the cause.
import { ratio } from "./format.js";

export const PRESSURE_PARTS = {
  depth: "commands under way",
  latency: "slow answers",
  network: "network traffic",
  storage: "flushing",
  cpu: "busy processors",
  link: "waits for the hosts' network",
  peers: "waits for other servers",
  disk: "waits for disks",
  processor: "waits for a processor",
  errors: "failing commands",
};

export const isSaturated = (load) => load?.pressure > 1;

export function pressureWords(load) {
  if (!isSaturated(load)) return `pressure ${ratio(load.pressure)}`;
  return load.limitedBy ? `saturated (${PRESSURE_PARTS[load.limitedBy]})` : "saturated";
}
