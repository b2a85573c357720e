// Give up an import that did not end.
import { send } from "../data/api.js";

export const giveUpImport = {
  id: "give-up-import",
  label: "Give up the import",
  role: "operator",
  isDangerous: true,
  open: (name) => ({
    title: `Give up the import into ${name}`,
    fields: [],
    plan: () => ({
      numbers: [["Hosts", "kept out", "may log in"]],
      warnings: ["The volume stays restored in part, so its file systems are probably damaged."],
      command: ["volume", "import", name, { "give-up": true }],
      async run() {
        await send("DELETE", `/v1/volumes/${name}/import`);
        return { text: `Hosts may use ${name} again. It holds what the import has left.` };
      },
    }),
  }),
};
