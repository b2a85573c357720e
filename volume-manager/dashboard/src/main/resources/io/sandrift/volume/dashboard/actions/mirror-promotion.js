// What promoting one mirror would do, and has done. The dialogs for one mirror and for several share this.
import { get, send } from "../data/api.js";
import { mirrorPath } from "../data/mirrors.js";
import { adviceOn, lagOf, siteOf } from "../parts/mirrors.js";
import { ago, listed, time } from "../ui/format.js";

/** @import { Mirror, Point } from "../data/mirrors.js" */
/** @typedef {{ tone: string, text: string, notes?: (string | false)[], isPending?: boolean }} Result */

/** These keep hosts from their volumes after any promotion. */
export const HOST_CAUSES = ["no-access", "name-taken", "unavailable"];

/** These are about the newest point, so they don't matter if an older one opens. */
const NEWEST_POINT_CAUSES = ["rewound", "copying", "incomplete"];

/**
 * At a demoted site, the problems are those of the other site's standby.
 * @param {Mirror} mirror
 * @param {string[]} causes
 */
const standbyAdvice = (mirror, causes) => (mirror.role === "standby" ? adviceOn(mirror, causes) : []);

/**
 * The point that a forced promotion opens at a standby; missing if one must be chosen.
 * @param {Mirror} mirror
 * @param {string} [chosen]
 */
export const openingPoint = ({ points, opens }, chosen) => points.find(({ name }) => name === (chosen || opens));

/**
 * How old a point's data are. The newest stays current for as long as the source doesn't change.
 * @param {Mirror} mirror
 * @param {Point} point
 */
export function dataAge(mirror, point) {
  const { syncedAt, points } = mirror;
  return syncedAt && point === points.at(-1) ? `${lagOf(mirror)} ago, at ${time(syncedAt)}` : `${ago(point.taken)}, at ${time(point.taken)}`;
}

/** @param {string[]} sites */
export const stopHosts = (sites) => `Stop the hosts at ${listed(sites)} first. Sandrift can't stop them from here.`;

/**
 * What a promotion wouldn't give, or would put at risk, beside the age of the data.
 * @param {Mirror} mirror
 * @param {boolean} force
 * @param {Point} [point] the one that opens
 */
export function promotionWarnings(mirror, force, point) {
  const { pair, role, peerRole, points } = mirror;
  if (!force) return standbyAdvice(mirror, HOST_CAUSES);
  if (role === "active") return [`This keeps the data of ${siteOf(mirror)}, and ${pair} must then be demoted.`];
  const isNewest = role !== "standby" || point === points.at(-1);
  return [
    point?.volumeCount === 0 && "This recovery point is empty, so no volume opens.",
    peerRole === "active" && `${pair} still answers, and is active. Both sites would accept writes.`,
    peerRole === "demoted" && isNewest && `${pair} answers, and is demoted. Without force, nothing is lost.`,
    ...standbyAdvice(mirror, isNewest ? [...HOST_CAUSES, ...NEWEST_POINT_CAUSES] : HOST_CAUSES),
  ].filter((warning) => warning !== false);
}

/**
 * Why the promotion would be refused; null if it wouldn't.
 * @param {Mirror} mirror
 * @param {boolean} force
 * @param {Point} [point] the one that opens
 */
export function promotionObstacle({ pair, role, peerRole, points }, force, point) {
  if (role === "active") return force ? null : "This site is active already. Choose “Force” to keep its data, or demote it.";
  if (role !== "standby") return null;
  if (force) {
    if (points.length === 0) return "The standby has no complete copy yet.";
    return point ? null : "Volumes have left this mirror, and are held, so its recovery point must be chosen.";
  }
  if (peerRole === "active") return `${pair} is active. Demote the mirror there first.`;
  return peerRole ? null : `${pair} doesn't answer. If it is lost, choose “Force”.`;
}

/**
 * @param {Mirror} before
 * @param {Mirror} after
 * @returns {Result}
 */
function opened(before, after) {
  const { name, volumes, departed } = after;
  const active = `${name} is active at ${siteOf(after)}`;
  const closed = departed.map((each) => each.name);
  const notes = [closed.length > 0 && `These have left the mirror, and stay closed until you release them: ${closed.join(", ")}.`];
  if (volumes.length === 0) return { tone: "warn", text: `${active}, but has opened no volume.`, notes };
  return standbyAdvice(before, ["no-access"]).length > 0
    ? { tone: "warn", text: `${active}, with ${volumes.join(", ")}. Its hosts still need access rules.`, notes }
    : { tone: "good", text: `${active}, and open to hosts: ${volumes.join(", ")}.`, notes };
}

/**
 * The present name of a chosen point. The newest is replaced by each copy, also while its dialog is open.
 * @param {Mirror} mirror as the dialog showed it
 * @param {string | undefined} point
 */
async function presentName({ name, points }, point) {
  if (!point || point !== points.at(-1)?.name) return point;
  /** @type {Mirror} */
  const now = await get(mirrorPath(name));
  return now.points.some((each) => each.name === point) ? point : now.points.at(-1)?.name;
}

/**
 * @param {Mirror} mirror
 * @param {{ force: boolean, acceptLoss: boolean, point?: string }} request
 * @returns {Promise<Result>}
 */
export async function promote(mirror, request) {
  const point = await presentName(mirror, request.point);
  try {
    return opened(mirror, await send("POST", `${mirrorPath(mirror.name)}/promote`, { ...request, point }));
  } catch (error) {
    if (!(/** @type {{ type?: string }} */ (error).type?.endsWith(":mirror-catching-up"))) throw error;
    return { tone: "warn", text: `The last writes of ${mirror.pair} are still being copied. Promote again when that has ended.`, isPending: true };
  }
}

/**
 * @param {string[]} sites the other ones
 * @param {boolean} force
 */
export const afterPromotion = (sites, force) =>
  force ? `Attach the hosts. Then demote ${listed(sites)} as soon as you can reach it.` : `Attach the hosts. Their writes are mirrored to ${listed(sites)}.`;
