// Gives a volume to a host, and takes it away again.
import { send } from "../data/api.js";
import { checkField, textField } from "./fields.js";

const pathOf = (volume, host) => `/v1/volumes/${volume}/attachments/${encodeURIComponent(host)}`;

export const attachHost = {
  id: "attach",
  label: "Attach a host",
  role: "admin",
  open: ({ volume }) => ({
    title: `Attach ${volume} to a host`,
    fields: [
      textField("host", "Host"),
      checkField("shared", "Other hosts may be attached too"),
      checkField("readOnly", "Read-only"),
    ],
    plan: ({ host, shared, readOnly }) => ({
      notes: ["While a volume has attachments, no other initiator may log in."],
      command: ["attachment", "create", volume, host, { shared, "read-only": readOnly }],
      async run() {
        const { initiator } = await send("PUT", pathOf(volume, host), { exclusive: !shared, readOnly });
        return { text: `${volume} is attached to ${host}.`, notes: [`The host logs in as ${initiator}.`] };
      },
    }),
  }),
};

export const detachHost = {
  id: "detach",
  label: "Detach",
  role: "admin",
  open: ({ volume, host, sessions }) => ({
    title: `Detach ${host} from ${volume}`,
    fields: [],
    plan: () => ({
      warnings: [sessions > 0 && "The host is logged in. It gets I/O errors, and loses what it hasn't written yet."],
      command: ["attachment", "delete", volume, host],
      async run() {
        await send("DELETE", pathOf(volume, host));
        return { text: `${host} is shut out of ${volume}.` };
      },
    }),
  }),
};
