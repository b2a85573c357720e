// Start a scrub.
import { send } from "../data/api.js";
import { serverIds } from "../data/cluster.js";
import { many } from "../ui/format.js";
import { asChoices } from "../ui/table.js";
import { choiceField } from "./fields.js";

export const startScrub = {
  id: "scrub",
  label: "Scrub now",
  role: "operator",
  open: () => ({
    title: "Scrub the stored data",
    fields: [choiceField("server", "Server", { "": "All servers", ...asChoices(serverIds()) })],
    plan: ({ server }) => ({
      notes: ["It checks every block against its checksum, compares the copies, and repairs what it can."],
      command: ["store", "scrub", { server }],
      async run() {
        const { servers, missing } = await send("POST", "/v1/scrub", server ? { server } : {});
        return {
          text: `The scrub has begun at ${many(servers.length, "server")}.`,
          warnings: missing.map((each) => each.reason),
        };
      },
    }),
  }),
};
