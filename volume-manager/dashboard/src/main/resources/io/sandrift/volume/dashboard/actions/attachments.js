// Gives a volume to a host, and takes it away again.
import { send } from "../data/api.js";
import { copyable } from "../ui/widgets.js";
import { SECRET_NOTE } from "./access.js";
import { checkField, textField } from "./fields.js";

const pathOf = (volume, host) => `/v1/volumes/${volume}/attachments/${encodeURIComponent(host)}`;

const loginNotes = ({ initiator, chapUser, target, wwid, groupPortals, portals }) => [
  `The host logs in as ${initiator}.`,
  chapUser && `Its CHAP user is ${chapUser}.`,
  `The target is ${target}, at ${(groupPortals.length ? groupPortals : portals).join(" or ")}.`,
  `The disk's WWID is ${wwid}.`,
];

export const attachHost = {
  id: "attach",
  label: "Attach a host",
  role: "admin",
  open: ({ volume }) => ({
    title: `Attach ${volume} to a host`,
    fields: [
      textField("host", "Host"),
      textField("secret", "CHAP secret", {
        type: "password",
        isOptional: true,
        hint: "12 to 255 bytes. Without one, whoever knows the initiator name can log in.",
      }),
      checkField("shared", "Other hosts may be attached too"),
      checkField("readOnly", "Read-only"),
    ],
    plan: ({ host, secret, shared, readOnly }) => ({
      notes: ["While a volume has attachments, no other initiator may log in.", secret && SECRET_NOTE],
      command: ["attachment", "create", volume, host, { shared, "read-only": readOnly, "secret-file": secret && "-" }],
      async run() {
        const login = await send("PUT", pathOf(volume, host), { exclusive: !shared, readOnly, ...(secret && { secret }) });
        return { text: `${volume} is attached to ${host}.`, notes: loginNotes(login) };
      },
    }),
  }),
};

export const inviteHost = {
  id: "host-token",
  label: "Token for a Linux host",
  role: "admin",
  open: ({ volume }) => ({
    title: `Make a token for ${volume}`,
    fields: [checkField("shared", "Other hosts may be attached too"), checkField("readOnly", "Read-only")],
    plan: ({ shared, readOnly }) => ({
      notes: ["One host can use it, within an hour."],
      command: ["attachment", "token", volume, { shared, "read-only": readOnly }],
      async run() {
        const { token } = await send("POST", `/v1/volumes/${volume}/tokens`, { exclusive: !shared, readOnly });
        return {
          text: "Run 'sandrift host attach' on the host, as root, and paste this token when it asks.",
          notes: ["To mount a new volume, add --format ext4 --mount DIRECTORY."],
          live: () => copyable(token),
        };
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
