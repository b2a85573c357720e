// Snapshot, label and protect the volumes that are selected in the list. Each action's subject is their names.
import { send } from "../data/api.js";
import { many } from "../ui/format.js";
import { textField } from "./fields.js";
import { timeStamp } from "./snapshots.js";

/**
 * Changes one volume after the other. A failure doesn't stop the rest, and the outcome names it.
 * @param {string[]} names
 * @param {string} done
 * @param {(name: string) => Promise<unknown>} change
 */
async function changeEach(names, done, change) {
  /** @type {string[]} */
  const failures = [];
  for (const name of names) await change(name).catch((error) => failures.push(`${name}: ${error.message}`));
  const text = `${done} ${names.length - failures.length} of ${many(names.length, "volume")}.`;
  return { text, tone: failures.length > 0 ? "warn" : "good", warnings: failures };
}

/** @param {string[]} names */
const listed = (names) => `Selected: ${names.join(", ")}.`;

export const snapshotSeveral = {
  id: "snapshot-several",
  label: "Take snapshots",
  role: "operator",
  /** @param {string[]} volumes */
  open: (volumes) => ({
    title: `Take snapshots of ${many(volumes.length, "volume")}`,
    fields: [textField("name", "Name", { value: timeStamp() })],
    /** @param {{ name: string }} fields */
    plan({ name }) {
      const names = volumes.map((volume) => `${volume}:${name}`);
      return {
        notes: [listed(volumes), "All snapshots are taken at the same moment, or none is taken."],
        command: ["snapshot", "create", ...names],
        async run() {
          const { snapshots } = await send("POST", "/v1/snapshots", { names });
          return { text: `Took ${many(snapshots.length, "snapshot")} with the name ${name}.` };
        },
      };
    },
  }),
};

export const labelSeveral = {
  id: "label-several",
  label: "Label",
  role: "operator",
  /** @param {string[]} names */
  open: (names) => ({
    title: `Label ${many(names.length, "volume")}`,
    fields: [textField("key", "Key", { hint: "Such as tier" }), textField("value", "Value", { hint: "Leave it empty to remove the label.", isOptional: true })],
    /** @param {{ key: string, value: string }} fields */
    plan: ({ key, value }) => ({
      notes: [listed(names), "Their other labels stay."],
      commands: names.map((name) => ["volume", "label", name, value ? `${key}=${value}` : `${key}-`]),
      run: () => changeEach(names, "Changed", (name) => send("PUT", `/v1/volumes/${name}/properties`, { labels: { [key]: value || null } })),
    }),
  }),
};

export const protectSeveral = {
  id: "protect-several",
  label: "Protect",
  role: "operator",
  /** @param {string[]} names */
  open: (names) => ({
    title: `Protect ${many(names.length, "volume")}`,
    plan: () => ({
      notes: [listed(names), "They can't be deleted or rolled back until an admin lifts the protection."],
      commands: names.map((name) => ["volume", "protect", name]),
      run: () => changeEach(names, "Protected", (name) => send("PUT", `/v1/volumes/${name}/protection`)),
    }),
  }),
};
