// Set how much the planner may do.
import { get, send } from "../data/api.js";
import { asChoices } from "../ui/table.js";
import { choiceField } from "./fields.js";

export const MODES = {
  off: "The planner does nothing.",
  advise: "The planner names slow disks and servers, and says what it would do.",
  roles: "The planner chooses which copy is read and which is primary, and moves no data.",
  full: "The planner moves data, sets slow copies aside, and limits busy neighbours.",
};

export const setBalance = {
  id: "balance-mode",
  label: "Change mode",
  role: "operator",
  async open() {
    const before = (await get("/v1/balance")).mode;
    return {
      title: "Balance of data",
      fields: [choiceField("mode", "Mode", asChoices(Object.keys(MODES)), { value: before })],
      plan: ({ mode }) => ({
        numbers: [["Mode", before, mode]],
        notes: [MODES[mode]],
        warnings: [mode === "full" && "While a slow copy is aside, its partition has one copy fewer."],
        command: ["balance", "set", mode],
        async run() {
          await send("PUT", "/v1/balance", { mode });
          return { text: MODES[mode] };
        },
      }),
    };
  },
};
