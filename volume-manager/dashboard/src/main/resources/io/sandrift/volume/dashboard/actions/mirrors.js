// Create, change and delete a mirror.
import { send } from "../data/api.js";
import { mirrorPath } from "../data/mirrors.js";
import { parseSeconds } from "../data/parse.js";
import { followMirror } from "../parts/mirrors.js";
import { asChoices } from "../ui/table.js";
import { link } from "../ui/widgets.js";
import { checkField, choiceField, textField } from "./fields.js";

/** @import { Mirror, Pair } from "../data/mirrors.js" */

const SELECTIONS = { names: "By name", label: "By label, also future ones" };

/** @param {string} text */
const names = (text) => text.split(/[\s,]+/).filter(Boolean);

/** @param {number} seconds */
export const intervalText = (seconds) => (seconds % 3600 === 0 ? `${seconds / 3600}h` : seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`);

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
    title: "Mirror volumes to another site",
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
          await send("POST", "/v1/mirrors", request);
          return { text: `Created ${name}. The first copy to ${pair} begins.`, live: followMirror(name), next: link(`#/mirrors/${name}`, "Open it") };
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
    title: `Change ${mirror.name}`,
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
        warnings: [remove && `The standby of ${remove} goes to the trash at ${mirror.pair}, once no recovery point has it.`],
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
  open: ({ name, pair, role, peerRole }) => ({
    title: `Delete the mirror ${name}`,
    fields: [role !== "active" && !peerRole && checkField("force", `Force: also if ${pair} can't be reached`)],
    /** @param {{ force?: boolean }} fields */
    plan: ({ force }) => ({
      warnings: ["Mirroring stops, and the recovery points here are deleted."],
      notes: [
        role === "standby"
          ? `Delete it at ${pair} first. The volumes here then open as ordinary ones, with the data of their last recovery point.`
          : `No volume is erased. Afterwards delete the mirror at ${pair}, where its volumes then open as ordinary ones.`,
      ],
      command: ["mirror", "delete", name, { force, yes: true }],
      async run() {
        await send("DELETE", `${mirrorPath(name)}${force ? "?force=true" : ""}`);
        return { text: `Deleted ${name} here. Its volumes stay.`, leaveTo: "#/mirrors" };
      },
    }),
  }),
};
