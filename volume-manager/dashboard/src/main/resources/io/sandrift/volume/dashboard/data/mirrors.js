// The admin API's mirrors and pairs.
import { read } from "./queries.js";

/**
 * @typedef {{ name: string, taken: string }} Point
 * @typedef {{ bytes: number, share: number }} Progress
 * @typedef {"active" | "closing" | "demoted" | "standby" | "opening"} Role
 *
 * @typedef {object} Mirror
 * @property {string} name
 * @property {string} pair
 * @property {Role} role
 * @property {Role} [peerRole] missing while the other site can't be reached, or lacks the mirror
 * @property {"ok" | "copying" | "switching" | "behind" | "split"} state
 * @property {string} advice
 * @property {string} [syncedAt]
 * @property {number} [lagSeconds]
 * @property {number} intervalSeconds
 * @property {string} label
 * @property {string[]} volumes
 * @property {Point[]} points oldest first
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

/** @returns {MirrorList | undefined} */
export const readMirrors = () => read("/v1/mirrors", [], FRESH);

/**
 * @param {string} name
 * @returns {Mirror | undefined}
 */
export const readMirror = (name) => read(mirrorPath(name), [], FRESH);
