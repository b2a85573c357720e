// How a mirror's roles, state, lag and progress are shown, in the list, on its page and in dialogs.
import { readMirror } from "../data/mirrors.js";
import { box, make } from "../ui/dom.js";
import { duration, percent, size } from "../ui/format.js";
import { badge, link, meter, notice, small, soft } from "../ui/widgets.js";

/** @import { Mirror, Role } from "../data/mirrors.js" */

/** The causes that raise a critical alert at any site. */
const CRITICAL_CAUSES = ["split", "ended", "depleted", "rewound"];

/** The causes that usually pass by themselves. */
const PASSING_CAUSES = ["copying", "unknown"];

const TONES_BY_URGENCY = ["bad", "warn", "info", "good"];
const ROLE_TONES = { active: "good", standby: "info", closing: "warn", demoted: "warn", opening: "warn" };

/** @param {string} name */
export const mirrorLink = (name) => link(`#/mirrors/${name}`, name);

/** @param {{ site: string }} mirror */
export const siteOf = ({ site }) => site || "this site";

/**
 * The state, or the cause where that says more than "behind".
 * @param {Mirror} mirror
 */
export const stateWord = ({ state, cause }) => (state === "behind" && cause && cause !== "lagging" ? cause : state);

/**
 * An unreachable site is critical only for the standby: an active site's hosts keep working.
 * @param {Mirror} mirror
 * @param {string} cause
 */
function causeTone({ role }, cause) {
  if (CRITICAL_CAUSES.includes(cause) || (cause === "unreachable" && role === "standby")) return "bad";
  return PASSING_CAUSES.includes(cause) ? "info" : "warn";
}

/**
 * That of its most urgent problem.
 * @param {Mirror} mirror
 */
export function stateTone(mirror) {
  if (mirror.state === "ok") return "good";
  return TONES_BY_URGENCY.find((tone) => mirror.problems.some(({ cause }) => causeTone(mirror, cause) === tone)) ?? "warn";
}

/** @param {Mirror[]} mirrors */
export const worstFirst = (mirrors) => TONES_BY_URGENCY.flatMap((tone) => mirrors.filter((each) => stateTone(each) === tone));

/** @param {Mirror} mirror */
export const mirrorState = (mirror) => badge(stateWord(mirror), stateTone(mirror));

/** @param {Role | undefined} role */
export const roleBadge = (role) => (role ? badge(role, ROLE_TONES[role]) : badge("unknown"));

/** @param {Mirror} mirror */
export const peerCell = ({ peerRole, pair }) => [roleBadge(peerRole), small(` ${pair}`)];

/** @param {Mirror} mirror */
export const lagOf = ({ lagSeconds }) => (lagSeconds == null ? "–" : duration(lagSeconds));

/**
 * As commands take it: 30s, 5m, 2h, 7d.
 * @param {number} seconds
 */
export function intervalText(seconds) {
  const [unit, length] = Object.entries({ d: 86400, h: 3600, m: 60 }).find(([, each]) => seconds % each === 0) ?? ["s", 1];
  return `${seconds / length}${unit}`;
}

/**
 * The server's advice ends without a full stop. Its first word stays as it is, since that may be a site's name.
 * @param {string} advice
 */
const sentence = (advice) => (advice.endsWith(".") ? advice : `${advice}.`);

/**
 * The advice on those of the mirror's problems that have one of these causes.
 * @param {Mirror} mirror
 * @param {string[]} causes
 */
export const adviceOn = ({ problems }, causes) =>
  problems.filter(({ cause, advice }) => advice && causes.includes(cause)).map(({ cause, advice }) => `${cause}: ${sentence(advice)}`);

/**
 * Every problem with its advice. A mirror that is ok may still report a failure that the next copy can overcome.
 * @param {Mirror} mirror
 */
export function problemNotices(mirror) {
  if (mirror.problems.length === 0) return mirror.advice && notice("info", sentence(mirror.advice));
  return mirror.problems.map(({ cause, advice }) =>
    notice(causeTone(mirror, cause), make("b", {}, cause), ": ", sentence(advice || "the standby has no complete copy yet")),
  );
}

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
    problemNotices(mirror),
  ];
};
