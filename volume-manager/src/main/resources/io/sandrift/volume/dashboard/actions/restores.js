// Restore backups.
import { time } from "../ui/format.js";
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
    ],
    plan({ way, as, into, force }) {
      const standby = way === "standby";
      const backup = standby ? undefined : id;
      return {
        warnings: [
          backup && lossAfter && `The volume may have lost data after backup ${lossAfter}.`,
          into && "Log its hosts out first. One that comes back with its file system still mounted will damage it.",
        ],
        notes: [
          into && `The present state of ${into} is kept as a snapshot. Only what differs is fetched.`,
          standby ? "It begins with the newest backup. Hosts are kept out until you promote it." : "Hosts are kept out until it is complete.",
        ],
        command: ["backup", standby ? "follow" : "restore", target, standby ? volumeId : volume, { backup, as, into, force }],
        run: begin(`${targetPath(target)}/restores`, { volume: volumeId, backup, as, into, force, standby }, "The restore has begun."),
      };
    },
  }),
};
