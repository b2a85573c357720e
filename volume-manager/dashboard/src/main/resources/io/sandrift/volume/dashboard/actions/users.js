// Create and delete users of the admin API, and replace their tokens.
import { get, hasToken, send, setToken } from "../data/api.js";
import { connect, connection } from "../data/connection.js";
import { parseSeconds, parseSize } from "../data/parse.js";
import { exactSize, size } from "../ui/format.js";
import { asChoices } from "../ui/table.js";
import { copyable } from "../ui/widgets.js";
import { choiceField, textField } from "./fields.js";

export const ROLES = {
  viewer: "Sees everything but secrets, users and the log of events.",
  operator: "Also creates and changes volumes, moves sessions and drains servers.",
  admin: "Also deletes volumes, and decides who may do what.",
};

const pathOf = (name) => `/v1/users/${encodeURIComponent(name)}`;
const isMe = (name) => hasToken() && connection.me?.name === name;

export const quotaOf = ({ quotaBytes }) => (quotaBytes ? size(quotaBytes) : "none");

const quotaField = (more) =>
  textField("quota", "Quota", { isOptional: true, hint: "The sum of its volumes' sizes. Empty for none.", ...more });

const withToken = (text, token) => ({
  text,
  warnings: ["Copy the token now. It is never shown again."],
  live: () => copyable(token),
});

export const createUser = {
  id: "create-user",
  label: "Create user",
  role: "admin",
  open: () => ({
    title: "Create a user",
    fields: [
      textField("name", "Name", { hint: "A name or a mail address, in lower case." }),
      choiceField("role", "Role", asChoices(Object.keys(ROLES)), { value: "viewer" }),
      textField("prefix", "Only volumes that begin with", { isOptional: true, hint: "For example k8s-. Empty for all." }),
      quotaField({ when: ({ prefix }) => prefix !== "" }),
      textField("expires", "Token expires after", { isOptional: true, hint: "For example 90d. Empty for never." }),
    ],
    async plan({ name, role, prefix, quota, expires }) {
      const quotaBytes = quota ? await parseSize(quota) : 0;
      const user = { name, role, ...(prefix && { prefix, quotaBytes }) };
      if (expires) user.expiresInSeconds = await parseSeconds(expires);
      return {
        notes: [ROLES[role], prefix && `The role holds only for volumes whose names begin with ${prefix}.`],
        command: ["user", "create", name, { role, prefix, quota: quotaBytes && exactSize(quotaBytes), expires }],
        run: async () => withToken(`User ${name} is created.`, (await send("POST", "/v1/users", user)).token),
      };
    },
  }),
};

export const setQuota = {
  id: "quota",
  label: "Quota",
  role: "admin",
  open: (user) => ({
    title: `Quota of ${user.name}`,
    submit: "Set quota",
    fields: [quotaField({ value: user.quotaBytes > 0 && exactSize(user.quotaBytes) })],
    async plan({ quota }) {
      const quotaBytes = quota ? await parseSize(quota) : 0;
      return {
        numbers: [["Quota", quotaOf(user), quotaOf({ quotaBytes })]],
        command: ["user", "quota", user.name, quotaBytes ? exactSize(quotaBytes) : "0"],
        async run() {
          await send("PUT", `${pathOf(user.name)}/quota`, { quotaBytes });
          return { text: `The quota of ${user.name} is set.` };
        },
      };
    },
  }),
};

export const rotateToken = {
  id: "rotate-token",
  label: "New token",
  role: "admin",
  open: (name) => ({
    title: `Give ${name} a new token`,
    plan: () => ({
      warnings: ["The old token stops working at once."],
      command: ["user", "rotate", name],
      async run() {
        const isOwn = isMe(name);
        const { token } = await send("POST", `${pathOf(name)}/token`);
        if (isOwn) {
          setToken(token);
          connect();
        }
        return withToken(`User ${name} has a new token.`, token);
      },
    }),
  }),
};

export const deleteUser = {
  id: "delete-user",
  label: "Delete",
  role: "admin",
  isDangerous: true,
  async open(name) {
    const admins = (await get("/v1/users?limit=5000")).users.filter((user) => user.role === "admin");
    return {
      title: `Delete user ${name}`,
      plan: () => ({
        warnings: [
          isMe(name) ? "You are signed in as this user, and will be signed out." : "Its token stops working at once.",
          admins.length === 1 && admins[0].name === name && "This is the last admin.",
        ],
        command: ["user", "delete", name],
        async run() {
          await send("DELETE", pathOf(name));
          return { text: `User ${name} is deleted.` };
        },
      }),
    };
  },
};
