// Create, change and delete a mirror.
import { send, withQuery } from "../data/api.js";
import { mirrorPath, siteName } from "../data/mirrors.js";
import { parseSeconds } from "../data/parse.js";
import { followMirror, intervalText, siteOf } from "../parts/mirrors.js";
import { asChoices } from "../ui/table.js";
import { link } from "../ui/widgets.js";
import { checkField, choiceField, textField } from "./fields.js";

/** @import { Mirror, Pair } from "../data/mirrors.js" */

const SELECTIONS = { names: "By name", label: "By label, also future ones" };

/** @param {string} text */
const names = (text) => text.split(/[\s,]+/).filter(Boolean);

/** @param {number} seconds */
const intervalField = (seconds) => textField("interval", "Copy the changes every", { value: intervalText(seconds), hint: "From 10s to 24h." });

/** @param {string} wanted */
const selectedBy = (wanted) => (/** @type {{ selection: string }} */ fields) => fields.selection === wanted;

export const createMirror = {
  id: "create-mirror",
  label: "Create a mirror",
  role: "admin",
  /** @param {Pair[]} pairs */
  open: (pairs) => ({
    title: `Mirror volumes of ${siteName(pairs) || "this site"} to another site`,
    submit: "Create",
    fields: [
      textField("name", "Name of the mirror"),
      choiceField("pair", "To", asChoices(pairs.map((each) => each.name))),
      choiceField("selection", "Choose volumes", SELECTIONS),
      textField("volumes", "Volumes", { placeholder: "db log", when: selectedBy("names") }),
      textField("label", "Label", { placeholder: "proxmox/guest=100", when: selectedBy("label") }),
      intervalField(30),
    ],
    /** @param {{ name: string, pair: string, volumes?: string, label?: string, interval: string }} fields */
    async plan({ name, pair, volumes, label, interval }) {
      const request = { name, pair, label, volumes: volumes && names(volumes), intervalSeconds: await parseSeconds(interval) };
      return {
        notes: ["The volumes of one mirror are always consistent with each other, and change sites together. Hosts keep using them."],
        command: ["mirror", "create", name, ...names(volumes ?? ""), { label, to: pair, every: interval }],
        async run() {
          /** @type {Mirror} */
          const created = await send("POST", "/v1/mirrors", request);
          const outcome =
            created.volumes.length === 0
              ? { tone: "warn", text: `Created ${name}, but it protects nothing yet: no volume has the label ${label}. Check its spelling.` }
              : { text: `Created ${name}. The first copy to ${pair} begins.`, live: followMirror(name) };
          return { ...outcome, next: link(`#/mirrors/${name}`, "Open it") };
        },
      };
    },
  }),
};

export const changeMirror = {
  id: "change-mirror",
  label: "Change",
  role: "admin",
  /** @param {Mirror} mirror */
  open: (mirror) => ({
    title: `Change ${mirror.name} at ${siteOf(mirror)}`,
    fields: [!mirror.label && textField("volumes", "Volumes", { value: mirror.volumes.join(" ") }), intervalField(mirror.intervalSeconds)],
    /** @param {{ volumes?: string, interval: string }} fields */
    async plan({ volumes, interval }) {
      const wanted = volumes ? names(volumes) : mirror.volumes;
      const add = wanted.filter((each) => !mirror.volumes.includes(each)).join(",");
      const remove = mirror.volumes.filter((each) => !wanted.includes(each)).join(",");
      const intervalSeconds = await parseSeconds(interval);
      return {
        numbers: [
          ["Volumes", mirror.volumes.length, wanted.length],
          ["Every", intervalText(mirror.intervalSeconds), intervalText(intervalSeconds)],
        ],
        warnings: [remove && `The standby of ${remove} leaves the mirror too. Unless ${mirror.pair} holds it, it goes to the trash there after the keep time.`],
        command: ["mirror", "set", mirror.name, { every: interval, add, remove }],
        async run() {
          await send("PUT", `${mirrorPath(mirror.name)}/properties`, { intervalSeconds, volumes: add || remove ? wanted : undefined });
          return { text: `Changed ${mirror.name}.` };
        },
      };
    },
  }),
};

export const deleteMirror = {
  id: "delete-mirror",
  label: "Delete",
  role: "admin",
  isDangerous: true,
  /** @param {Mirror} mirror */
  open(mirror) {
    const { name, pair, role, peerRole, points, departed } = mirror;
    return {
      title: `Delete the mirror ${name} at ${siteOf(mirror)}`,
      fields: [
        role !== "active" && !peerRole && checkField("force", `Force: also if ${pair} can't be reached`),
        points.length > 0 && checkField("deletePoints", "Delete its recovery points too"),
      ],
      /** @param {{ force?: boolean, deletePoints?: boolean }} fields */
      plan({ force, deletePoints }) {
        const keepsPoints = !deletePoints && points.length > (role === "standby" ? 0 : 1);
        return {
          warnings: ["Mirroring stops.", deletePoints && "The recovery points here are deleted. If the source was overwritten, they may have the last good data."],
          notes: [
            role === "standby"
              ? `${mirror.cause === "ended" ? "" : `Delete it at ${pair} first. `}The volumes here then open as ordinary ones, with the data of their last recovery point.`
              : `No volume is erased. Afterwards delete the mirror at ${pair}, where its volumes then open as ordinary ones.`,
            departed.length > 0 && `The volumes that have left it open too: ${departed.map((each) => each.name).join(", ")}.`,
            keepsPoints && "Its recovery points remain as ordinary snapshots.",
          ],
          command: ["mirror", "delete", name, { force, "delete-points": deletePoints, yes: true }],
          async run() {
            await send("DELETE", withQuery(mirrorPath(name), { force, deletePoints }));
            const text = `Deleted ${name} at ${siteOf(mirror)}. Its volumes stay${keepsPoints ? ", and its recovery points remain as snapshots" : ""}.`;
            return { text, leaveTo: "#/mirrors" };
          },
        };
      },
    };
  },
};
