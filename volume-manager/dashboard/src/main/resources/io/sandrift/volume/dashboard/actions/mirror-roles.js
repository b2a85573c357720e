// Move a mirror between its sites: demote it here, or promote it, also by force.
import { get, send } from "../data/api.js";
import { mirrorPath } from "../data/mirrors.js";
import { followMirror, lagOf } from "../parts/mirrors.js";
import { time } from "../ui/format.js";
import { checkField } from "./fields.js";

/** @import { Mirror } from "../data/mirrors.js" */

/**
 * The mirror after the server has asked the other site, since the choice depends on that site's role.
 * @param {Mirror} mirror
 * @returns {Promise<Mirror>}
 */
const refreshed = ({ name }) => get(`${mirrorPath(name)}?refresh=true`);

export const demoteMirror = {
  id: "demote-mirror",
  label: "Demote",
  role: "admin",
  isDangerous: true,
  /** @param {Mirror} shown */
  async open(shown) {
    const { name, pair, peerRole, volumes } = await refreshed(shown);
    const isSplit = peerRole === "active";
    return {
      title: `Demote ${name} at this site`,
      fields: [checkField("force", "Force: cut off hosts that still have the volumes")],
      /** @param {{ force: boolean }} fields */
      plan: ({ force }) => ({
        numbers: [["Hosts here", "may log in", "kept out"]],
        warnings: [
          force && "Connected hosts get I/O errors, and lose what they haven't written yet.",
          !peerRole && `${pair} doesn't answer. Until one site is promoted, no host can use the volumes.`,
        ],
        notes: [
          `Detach the hosts of ${volumes.join(", ")} first.`,
          isSplit
            ? `This site then follows ${pair}. Writes that only this site has remain as snapshots named diverged-TIME.`
            : `Then promote the mirror at ${pair}. Nothing is lost.`,
        ],
        command: ["mirror", "demote", name, { force }],
        async run() {
          /** @type {Mirror} */
          const { role } = await send("POST", `${mirrorPath(name)}/demote`, { force });
          return { text: role === "standby" ? `${name} is a standby here, and copies from ${pair}.` : `${name} is closed here. Promote it at ${pair}.` };
        },
      }),
    };
  },
};

/**
 * What a forced promotion costs.
 * @param {Mirror} mirror
 */
function risks(mirror) {
  const { pair, role, peerRole, syncedAt } = mirror;
  if (role === "active") return [`This keeps the data here.${peerRole === "active" ? ` ${pair} must then be demoted.` : ""}`];
  return [
    role === "standby" && syncedAt
      ? `The volumes open as they were ${lagOf(mirror)} ago, at ${time(syncedAt)}. Later writes at ${pair} will be missing.`
      : `The volumes open with this site's data. Any later writes at ${pair} will be missing.`,
    peerRole === "active" && `${pair} still answers, and is active. Both sites would accept writes.`,
    peerRole === "demoted" && `${pair} answers, and is demoted. Without force, nothing is lost.`,
  ];
}

/**
 * Why a promotion without force would be refused.
 * @param {Mirror} mirror
 */
function obstacle({ pair, role, peerRole }) {
  if (role === "active") return "This site is active already. Choose “Force” to keep its data, or demote it.";
  if (role !== "standby") return null;
  if (peerRole === "active") return `${pair} is active. Demote the mirror there first.`;
  return peerRole ? null : `${pair} doesn't answer. If it is lost, choose “Force”.`;
}

/**
 * @param {Mirror} mirror
 * @param {boolean} force
 * @param {boolean} acceptLoss
 */
async function promote({ name, pair }, force, acceptLoss) {
  try {
    await send("POST", `${mirrorPath(name)}/promote`, { force, acceptLoss });
  } catch (error) {
    if (!(/** @type {{ type?: string }} */ (error).type?.endsWith(":mirror-catching-up"))) throw error;
    return { tone: "warn", text: `The last writes of ${pair} are still being copied. Promote again when that has ended.`, live: followMirror(name) };
  }
  return {
    text: `${name} is active here. Attach the hosts.`,
    notes: [force && `As soon as ${pair} answers, demote the mirror there.`],
  };
}

export const promoteMirror = {
  id: "promote-mirror",
  label: "Promote",
  role: "admin",
  isDangerous: true,
  /** @param {Mirror} shown */
  async open(shown) {
    const mirror = await refreshed(shown);
    return {
      title: `Promote ${mirror.name} at this site`,
      fields: [
        checkField("force", `Force: take over without ${mirror.pair}`),
        checkField("acceptLoss", "Open the recovery point even if it is marked as damaged"),
      ],
      /** @param {{ force: boolean, acceptLoss: boolean }} fields */
      plan: ({ force, acceptLoss }) => ({
        numbers: [mirror.role !== "active" && ["Hosts here", "kept out", "may log in"]],
        warnings: force ? risks(mirror) : [],
        notes: [!force && `Without force, nothing is lost, and ${mirror.pair} becomes the standby.`],
        obstacle: !force && obstacle(mirror),
        command: ["mirror", "promote", mirror.name, { force, "accept-loss": acceptLoss, yes: force }],
        run: () => promote(mirror, force, acceptLoss),
      }),
    };
  },
};
