// What demoting one mirror would do, and has done. The dialogs for one mirror and for several share this.
import { send } from "../data/api.js";
import { mirrorPath } from "../data/mirrors.js";
import { adviceOn, siteOf } from "../parts/mirrors.js";
import { checkField } from "./fields.js";
import { HOST_CAUSES } from "./mirror-promotion.js";

/** @import { Mirror } from "../data/mirrors.js" */
/** @import { Result } from "./mirror-promotion.js" */

/** @param {Mirror} mirror */
export const needsDemotion = ({ role }) => role !== "standby" && role !== "demoted";

/**
 * Whether this is the site of a split brain that took over last.
 * @param {Mirror} mirror
 */
const isNewerSite = ({ state, epoch, peerEpoch }) => state === "split" && peerEpoch != null && epoch > peerEpoch;

/** @param {Mirror} mirror */
export function demotionWarnings(mirror) {
  const { name, pair, peerRole } = mirror;
  return [
    isNewerSite(mirror) &&
      `This is ${siteOf(mirror)}, which took ${name} over last, and probably runs its hosts. To end the split brain, demote ${pair} instead. To keep the data of ${pair}, first promote the mirror there by force.`,
    !peerRole && `${pair} doesn't answer. Until one site is promoted, no host can use the volumes.`,
    ...adviceOn(mirror, ["stopped", ...HOST_CAUSES]),
  ].filter((warning) => warning !== false);
}

/** @param {Mirror} mirror */
export function demotionEffect(mirror) {
  const { pair, peerRole } = mirror;
  if (isNewerSite(mirror)) return "The volumes close here, and nothing is copied yet.";
  return peerRole === "active"
    ? `This site then follows ${pair}. Any writes that only this site has remain as snapshots named diverged-TIME.`
    : `Then promote the mirror at ${pair}. Nothing is lost.`;
}

/**
 * The fields of the dialog, and the part of its plan that follows from them.
 * @param {Mirror[]} mirrors
 */
export function demotionForm(mirrors) {
  const newer = mirrors.find(isNewerSite);
  const consent = newer && `Close the volumes at ${siteOf(newer)} anyway`;
  return {
    fields: [checkField("force", "Force: cut off hosts that still have the volumes"), consent && checkField("anyway", consent)],
    /** @param {{ force: boolean, anyway?: boolean }} fields */
    check: ({ force, anyway }) => ({
      warning: force && "Connected hosts get I/O errors, and lose what they haven't written yet.",
      obstacle: consent && !anyway && `If you are sure, tick “${consent}”.`,
    }),
  };
}

/**
 * @param {Mirror} mirror
 * @param {boolean} force
 * @returns {Promise<Result>}
 */
export async function demote({ name, pair }, force) {
  /** @type {Mirror} */
  const after = await send("POST", `${mirrorPath(name)}/demote`, { force });
  if (after.role === "standby") return { tone: "good", text: `${name} is a standby at ${siteOf(after)}, and copies from ${pair}.` };
  return after.peerRole === "active"
    ? { tone: "warn", text: `${name} is closed at ${siteOf(after)}. Nothing is copied yet, since ${pair} is active too; the mirror's page says what to do.` }
    : { tone: "good", text: `${name} is closed at ${siteOf(after)}. Promote it at ${pair}.` };
}
