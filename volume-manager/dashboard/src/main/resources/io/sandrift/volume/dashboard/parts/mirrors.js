// How a mirror's roles, lag and progress are shown, in the list, on its page and in dialogs.
import { readMirror } from "../data/mirrors.js";
import { box } from "../ui/dom.js";
import { duration, percent, size } from "../ui/format.js";
import { badge, link, meter, notice, small, soft } from "../ui/widgets.js";

/** @import { Mirror, Role } from "../data/mirrors.js" */

const STATE_TONES = { ok: "good", copying: "info", switching: "warn", behind: "warn", split: "bad" };
const ROLE_TONES = { active: "good", standby: "info", closing: "warn", demoted: "warn", opening: "warn" };

/** @param {string} name */
export const mirrorLink = (name) => link(`#/mirrors/${name}`, name);

/** @param {Mirror} mirror */
export const mirrorState = ({ state }) => badge(state, STATE_TONES[state]);

/** @param {Role | undefined} role */
export const roleBadge = (role) => (role ? badge(role, ROLE_TONES[role]) : badge("unknown"));

/** @param {Mirror} mirror */
export const lagOf = ({ lagSeconds }) => (lagSeconds == null ? "–" : duration(lagSeconds));

/** @param {Mirror} mirror */
export const adviceTone = ({ state }) => (state === "ok" ? "info" : STATE_TONES[state]);

/**
 * The copy or comparison that is in progress; nothing if there is none.
 * @param {Mirror} mirror
 */
export function mirrorProgress({ name, transfer, verification }) {
  const progress = transfer ?? verification;
  if (!progress) return null;
  const verb = transfer ? "Copying" : "Comparing";
  return box("operation", meter(progress.share, `${verb} ${name}`), small(`${verb}: ${percent(progress.share)}, ${size(progress.bytes)} so far`));
}

/**
 * Follows a mirror in the dialog of an action whose work continues after the answer.
 * @param {string} name
 */
export const followMirror = (name) => () => {
  const mirror = readMirror(name);
  if (!mirror) return null;
  return [
    mirrorProgress(mirror) ?? soft(mirror.syncedAt ? `The lag is ${lagOf(mirror)}.` : "The standby has no complete copy yet."),
    mirror.advice && notice(adviceTone(mirror), mirror.advice),
  ];
};
