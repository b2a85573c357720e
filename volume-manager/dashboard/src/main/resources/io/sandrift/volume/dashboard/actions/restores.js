// Restore one backup, or all volumes of a target.
import { get, send, withQuery } from "../data/api.js";
import { many, time } from "../ui/format.js";
import { column, table } from "../ui/table.js";
import { begin, targetPath } from "./backups.js";
import { checkField, choiceField, textField } from "./fields.js";

const WAYS = { as: "As a new volume", into: "Into an existing volume", standby: "As a standby, which takes each new backup" };
const IN_PLACE = { when: ({ way }) => way === "into" };

export const restore = {
  id: "restore-backup",
  label: "Restore",
  role: "admin",
  open: ({ target, id, volume, volumeId, renamedTo, taken, lossAfter }) => ({
    title: `Restore ${volume} as of ${time(taken)}`,
    fields: [
      choiceField("way", "Restore", WAYS),
      textField("as", "Name of the new volume", { value: `${volume}-restored`, when: ({ way }) => way !== "into" }),
      textField("into", "Volume to overwrite", { placeholder: renamedTo ?? volume, ...IN_PLACE }),
      checkField("force", "Force: cut off hosts that have it mounted", IN_PLACE),
      lossAfter && checkField("acceptLoss", `Continue although ${volume} may have lost data after backup ${lossAfter}`),
    ],
    plan({ way, as, into, force, acceptLoss }) {
      const standby = way === "standby";
      const backup = standby ? undefined : id;
      return {
        warnings: [
          into && "Log its hosts out first. One that comes back with its file system still mounted will damage it.",
        ],
        notes: [
          into && `The present state of ${into} is kept as a snapshot. Only what differs is fetched.`,
          standby ? "It begins with the newest backup. Hosts are kept out until you promote it." : "Hosts are kept out until it is complete.",
        ],
        obstacle: backup && lossAfter && !acceptLoss && "Choose a backup from before the loss, or accept the loss.",
        command: ["backup", standby ? "follow" : "restore", target, standby ? volumeId : volume, { backup, as, into, force, "accept-loss": acceptLoss }],
        run: begin(`${targetPath(target)}/restores`, { volume: volumeId, backup, as, into, force, standby, acceptLoss }, "The restore has begun."),
      };
    },
  }),
};

const STEPS = [
  column("Volume", (each) => each.volume),
  column("As of", (each) => (each.taken ? time(each.taken) : "–")),
  column("State", (each) => (each.detail ? `${each.state}: ${each.detail}` : each.state), { kind: "text" }),
];

export const restoreAll = {
  id: "restore-all",
  label: "Restore all",
  role: "admin",
  open: (target) => ({
    title: `Restore the volumes at ${target}`,
    fields: [
      textField("label", "Only with these labels", { isOptional: true, placeholder: "team=web" }),
      checkField("acceptLoss", "Also backups that follow a loss of data"),
    ],
    async plan({ label, acceptLoss }) {
      const path = `${targetPath(target)}/restores`;
      const { volumes } = await get(withQuery(path, { label, acceptLoss }));
      const missing = volumes.filter((each) => each.state === "missing");
      return {
        notes: ["Each missing volume comes back under its name, with its newest backup."],
        detail: volumes.length > 0 && table(STEPS, volumes),
        obstacle: missing.length === 0 && "There is nothing to restore.",
        command: ["backup", "restore", target, label ? { label } : { all: true }, { "accept-loss": acceptLoss }],
        async run() {
          const warnings = [];
          let begun = 0;
          for (const { volume, volumeId, id } of missing) {
            const job = await send("POST", path, { volume: volumeId, backup: id }).catch((error) => ({ warnings: [error.message] }));
            warnings.push(...job.warnings.map((words) => `${volume}: ${words}`));
            begun += job.id ? 1 : 0;
          }
          return { text: `${begun} of ${many(missing.length, "restore")} began.`, tone: begun < missing.length ? "bad" : "good", warnings };
        },
      };
    },
  }),
};
