// Set how much the planner may do.
import { get, send } from "../data/api.js";
import { asChoices } from "../ui/table.js";
import { checkField, choiceField } from "./fields.js";

export const MODES = {
  off: "The planner does nothing.",
  advise: "The planner names slow disks and servers, and says what it would do.",
  roles: "The planner chooses which copy is read and which is primary, and moves no data.",
  full: "The planner moves data, replaces slow copies, and limits busy neighbours.",
};

export const setBalance = {
  id: "balance-mode",
  label: "Change mode",
  role: "operator",
  async open() {
    const before = await get("/v1/balance");
    return {
      title: "Balance of data",
      fields: [
        choiceField("mode", "Mode", asChoices(Object.keys(MODES)), { value: before.mode }),
        checkField("allowAside", "With full: stop writing to a slow copy while it is replaced", { value: before.allowAside }),
      ],
      plan({ mode, allowAside }) {
        const isAllowed = allowAside && mode === "full";
        return {
          numbers: [["Mode", before.mode, mode]],
          notes: [MODES[mode]],
          warnings: [isAllowed && "If the only other copy fails meanwhile, writes are lost."],
          command: ["balance", "set", mode, ...(isAllowed ? ["--allow-aside"] : [])],
          async run() {
            await send("PUT", "/v1/balance", isAllowed ? { mode, allowAside } : { mode });
            return { text: MODES[mode] };
          },
        };
      },
    };
  },
};
