// The admin API's mirrors and pairs.
import { get } from "./api.js";
import { read } from "./queries.js";

/**
 * @typedef {{ name: string, taken: string, volumeCount: number, held: boolean }} Point
 * @typedef {{ cause: string, advice: string }} Problem
 * @typedef {{ name: string, held: boolean }} Departed a volume that has left the mirror, and is still closed
 * @typedef {{ bytes: number, share: number }} Progress
 * @typedef {"active" | "closing" | "demoted" | "standby" | "opening"} Role
 *
 * @typedef {object} Mirror
 * @property {string} name
 * @property {string} site this site's name; empty while the sites aren't paired
 * @property {string} pair
 * @property {Role} role
 * @property {Role} [peerRole] missing while the other site can't be reached, or lacks the mirror
 * @property {number} epoch
 * @property {number} [peerEpoch]
 * @property {"ok" | "copying" | "switching" | "behind" | "split"} state
 * @property {string} [cause] that of the worst problem
 * @property {string} advice
 * @property {Problem[]} problems worst first
 * @property {string} [syncedAt]
 * @property {number} [lagSeconds]
 * @property {number} intervalSeconds
 * @property {number} keepSeconds
 * @property {string} label
 * @property {string[]} volumes
 * @property {Departed[]} departed
 * @property {Point[]} points oldest first
 * @property {string} [opens] the point that a forced promotion opens; missing if one must be chosen
 * @property {Progress} [transfer]
 * @property {Progress} [verification]
 * @property {string} [verified]
 * @property {number} differingBytes
 *
 * @typedef {object} Pair
 * @property {string} name
 * @property {string} localName
 * @property {string[]} addresses
 * @property {number} quotaBytes
 * @property {number} standbyBytes
 * @property {number} bytesPerSecond
 * @property {string} problem
 *
 * @typedef {{ mirrors: Mirror[], pairs: Pair[], unmirroredVolumes: number }} MirrorList
 */

/** The lag grows without an event. */
const FRESH = { seconds: 2 };

/** @param {string} name */
export const mirrorPath = (name) => `/v1/mirrors/${encodeURIComponent(name)}`;

export const MIRRORS_PATH = "/v1/mirrors";

/** @returns {MirrorList | undefined} */
export const readMirrors = () => read(MIRRORS_PATH, [], FRESH);

/**
 * For what surrounds every page, which shows no lag, and so asks less often.
 * @returns {MirrorList | undefined}
 */
export const readMirrorsRarely = () => read(MIRRORS_PATH, ["alerts"]);

/**
 * What the paired clusters call this one; empty if there is none.
 * @param {Pair[]} pairs
 */
export const siteName = (pairs) => [...new Set(pairs.map(({ localName }) => localName))].join(" / ");

/**
 * The mirror after the server has asked the other site, since a change of roles depends on that site's role.
 * @param {Mirror} mirror
 * @returns {Promise<Mirror>}
 */
export const refreshed = ({ name }) => get(`${mirrorPath(name)}?refresh=true`);

/**
 * @param {string} name
 * @returns {Mirror | undefined}
 */
export const readMirror = (name) => read(mirrorPath(name), [], FRESH);
