// What a site keeps of a mirror: release held volumes and points, prune older points, and set the keep time.
import { get, send } from "../data/api.js";
import { mirrorPath } from "../data/mirrors.js";
import { parseSeconds } from "../data/parse.js";
import { intervalText, siteOf } from "../parts/mirrors.js";
import { many, time } from "../ui/format.js";
import { row, volumeLink } from "../ui/widgets.js";
import { textField } from "./fields.js";

/** @import { Mirror, Point } from "../data/mirrors.js" */

const RELEASE_NOTE = "Nothing is erased. A released volume has no labels, and its recovery points become ordinary snapshots.";

/**
 * @param {Mirror} before
 * @param {string[]} [volumes] missing for all that is held
 */
async function release(before, volumes) {
  /** @type {Mirror} */
  const after = await send("POST", `${mirrorPath(before.name)}/release`, { volumes });
  const opened = before.departed.map(({ name }) => name).filter((name) => !after.departed.some((each) => each.name === name));
  const points = before.points.filter(({ name, held }) => held && !after.points.some((each) => each.name === name));
  const changes = [
    opened.length > 0 && `These are ordinary volumes now: ${opened.join(", ")}. Deleting them frees their space.`,
    points.length > 0 && `These recovery points are ordinary snapshots now: ${points.map(({ name }) => name).join(", ")}.`,
  ];
  return { text: changes.filter(Boolean).join(" ") || `${before.name} holds nothing here, so nothing was changed.`, live: () => row(opened.map(volumeLink)) };
}

export const releaseHeld = {
  id: "release-mirror",
  label: "Release",
  role: "admin",
  /** @param {Mirror} mirror */
  open(mirror) {
    const volumes = mirror.departed.filter(({ held }) => held).map(({ name }) => name);
    const points = mirror.points.filter(({ held }) => held).map(({ taken }) => time(taken));
    return {
      title: `Release what ${siteOf(mirror)} holds of ${mirror.name}`,
      plan: () => ({
        warnings: [mirror.role === "standby" && `If ${mirror.pair} has lost these data by mistake, promote the mirror by force instead.`],
        notes: [
          volumes.length > 0 && `These open as ordinary volumes: ${volumes.join(", ")}.`,
          points.length > 0 && `Held recovery points: ${points.join(", ")}.`,
          RELEASE_NOTE,
        ],
        command: ["mirror", "release", mirror.name],
        run: () => release(mirror),
      }),
    };
  },
};

export const releaseVolume = {
  id: "release-volume",
  label: "Release",
  role: "admin",
  /** @param {{ mirror: string, volume: string }} subject */
  async open({ mirror: name, volume }) {
    /** @type {Mirror} */
    const mirror = await get(mirrorPath(name));
    return {
      title: `Release ${volume} at ${siteOf(mirror)}`,
      plan: () => ({
        notes: [`${volume} has left the mirror ${name}, and opens as an ordinary volume.`, RELEASE_NOTE],
        command: ["mirror", "release", name, volume],
        run: () => release(mirror, [volume]),
      }),
    };
  },
};

export const prunePoints = {
  id: "prune-mirror",
  label: "Prune",
  role: "admin",
  isDangerous: true,
  /** @param {Mirror & { point: Point }} subject the point is the last one to delete */
  open({ point, ...mirror }) {
    const { name, points } = mirror;
    const older = points.slice(0, points.indexOf(point));
    const deleted = 1 + older.filter(({ held }) => !held).length;
    return {
      title: `Prune the recovery points of ${name} at ${siteOf(mirror)}`,
      plan: () => ({
        numbers: [["Recovery points", points.length, points.length - deleted]],
        warnings: [
          `This deletes the recovery point of ${time(point.taken)}${older.length > 0 ? ", and those before it" : ""}. It can't be undone.`,
          point.held && "This point is held, since it may have the only copy of its data.",
        ],
        notes: [
          "Older points are what protects you if the source is overwritten, so check its data first.",
          older.some(({ held }) => held) && "The held points before it stay.",
        ],
        command: ["mirror", "prune", name, { through: point.name, yes: true }],
        async run() {
          await send("POST", `${mirrorPath(name)}/prune`, { through: point.name });
          return { text: `Deleted ${many(deleted, "recovery point")} of ${name}. The space is freed in the background.` };
        },
      }),
    };
  },
};

export const setKeepTime = {
  id: "keep-points",
  label: "Keep time",
  role: "admin",
  /** @param {Mirror} mirror */
  open: (mirror) => ({
    title: `Keep time of ${mirror.name} at ${siteOf(mirror)}`,
    submit: "Set",
    fields: [textField("keep", "Keep recovery points for", { value: intervalText(mirror.keepSeconds), hint: "From 1h to 60d." })],
    /** @param {{ keep: string }} fields */
    async plan({ keep }) {
      const keepSeconds = await parseSeconds(keep);
      return {
        numbers: [["Keep time", intervalText(mirror.keepSeconds), intervalText(keepSeconds)]],
        warnings: [keepSeconds < mirror.keepSeconds && "Older points are deleted as new ones arrive, and so are volumes that have left and aren't held."],
        notes: [`It applies while ${siteOf(mirror)} is the standby, and ${mirror.pair} has its own. The first point of each hour stays for a day, and then the first of each day.`],
        command: ["mirror", "set", mirror.name, { keep }],
        async run() {
          await send("PUT", `${mirrorPath(mirror.name)}/properties`, { keepSeconds });
          return { text: `As the standby, ${siteOf(mirror)} keeps the recovery points of ${mirror.name} for ${intervalText(keepSeconds)}.` };
        },
      };
    },
  }),
};
