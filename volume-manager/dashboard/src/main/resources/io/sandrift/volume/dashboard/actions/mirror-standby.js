// Work on a mirror's standby: copy now, test it, compare it, and adopt existing volumes.
import { send } from "../data/api.js";
import { mirrorPath, readMirror } from "../data/mirrors.js";
import { followMirror, mirrorProgress, siteOf } from "../parts/mirrors.js";
import { size, time } from "../ui/format.js";
import { notice, row, volumeLink } from "../ui/widgets.js";
import { textField } from "./fields.js";

/** @import { Mirror, Point } from "../data/mirrors.js" */

export const syncMirror = {
  id: "sync-mirror",
  label: "Copy now",
  role: "operator",
  /** @param {Mirror} mirror */
  open: ({ name, site, pair, role }) => ({
    title: `Copy the changes of ${name} to ${role === "standby" ? siteOf({ site }) : pair} now`,
    plan: () => ({
      notes: ["The standby fetches the changes before they are due."],
      command: ["mirror", "sync", name],
      async run() {
        await send("POST", `${mirrorPath(name)}/sync`);
        return { text: "The copy begins within a few seconds.", live: followMirror(name) };
      },
    }),
  }),
};

export const testMirror = {
  id: "test-mirror",
  label: "Test",
  role: "operator",
  /** @param {Mirror & { point?: Point }} subject without a point, the one that a failover would open is taken */
  open: ({ name, site, volumes, points, opens, point }) => ({
    title: `Test ${name} at ${siteOf({ site })}${point ? ` as of ${time(point.taken)}` : ""}`,
    submit: "Clone",
    fields: [textField("suffix", "Suffix of the clones' names", { value: "-test" })],
    /** @param {{ suffix: string }} fields */
    plan: ({ suffix }) => ({
      notes: [
        // An older point may have other volumes.
        [undefined, points.at(-1)?.name].includes(point?.name ?? opens)
          ? `This creates ${volumes.map((each) => each + suffix).join(", ")}.`
          : `This clones each volume of the recovery point as NAME${suffix}.`,
        "Hosts may write to the clones, and mirroring continues.",
      ],
      command: ["mirror", "test", name, `--suffix=${suffix}`, { point: point?.name }],
      async run() {
        const drill = await send("POST", `${mirrorPath(name)}/test`, { suffix, point: point?.name });
        return {
          text: `Cloned the recovery point of ${time(drill.point.taken)}. Attach a host, and delete the clones afterwards.`,
          live: () => row(drill.clones.map(volumeLink)),
        };
      },
    }),
  }),
};

/**
 * @param {string} name
 * @param {string | undefined} before when the previous comparison ended
 */
function comparison(name, before) {
  const mirror = readMirror(name);
  if (!mirror || mirror.verified === before) return mirror && mirrorProgress(mirror);
  return mirror.differingBytes > 0
    ? notice("warn", `${size(mirror.differingBytes)} differed, and are copied again.`)
    : notice("good", "Both sites are equal.");
}

export const verifyMirror = {
  id: "verify-mirror",
  label: "Verify",
  role: "operator",
  /** @param {Mirror} mirror */
  open: ({ name, site, pair, verified }) => ({
    title: `Compare ${name} at ${siteOf({ site })} and ${pair}`,
    plan: () => ({
      notes: ["Both sites read all their data, and only checksums cross the link. What differs is copied again."],
      command: ["mirror", "verify", name],
      async run() {
        await send("POST", `${mirrorPath(name)}/verify`);
        return { tone: "info", text: "The comparison has begun.", live: () => comparison(name, verified) };
      },
    }),
  }),
};

export const adoptVolumes = {
  id: "adopt-volumes",
  label: "Adopt volumes",
  role: "admin",
  isDangerous: true,
  /** @param {Mirror} mirror */
  open: ({ name, site, pair }) => ({
    title: `Use existing volumes at ${siteOf({ site })} for ${name}`,
    submit: "Adopt",
    plan: () => ({
      warnings: [`This site's volumes that have the mirror's names are closed to hosts, and overwritten with the data of ${pair}.`],
      notes: ["Each keeps its present data as a snapshot named before-mirror-TIME. Only what differs is copied."],
      command: ["mirror", "adopt", name, { yes: true }],
      async run() {
        await send("POST", `${mirrorPath(name)}/adopt`);
        return { text: `${name} uses the existing volumes.`, live: followMirror(name) };
      },
    }),
  }),
};
