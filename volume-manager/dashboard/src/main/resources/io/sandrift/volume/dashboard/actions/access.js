// Who may use a volume. The subject is its access list.
import { get, send, withQuery } from "../data/api.js";
import { many, shortName } from "../ui/format.js";
import { checkField, textField } from "./fields.js";

const pathOf = (access, part) => `/v1/volumes/${access.volume}/access/${part}`;
const sessionFields = () => [
  checkField("disconnect", "Disconnect hosts that are no longer allowed"),
  checkField("keepSessions", "Let them continue until they log out", { when: ({ disconnect }) => !disconnect }),
];
const choiceIn = ({ disconnect, keepSessions }) => ({ disconnect, keepSessions });
const optionsOf = ({ disconnect, keepSessions }) => ({ disconnect, "keep-sessions": keepSessions });
const others = (isOpen) => (isOpen ? "allowed" : "kept out");

const sessionsOf = ({ volume }) => get(`/v1/sessions?volume=${volume}&limit=20`);
const loggedIn = ({ total }) => `The volume has ${many(total, "session")}.`;

function compared(before, after) {
  const rules = (access, allow) => access.rules.filter((rule) => rule.allow === allow).length;
  return [
    ["Rules that allow", rules(before, true), rules(after, true)],
    ["Rules that deny", rules(before, false), rules(after, false)],
    ["Hosts without a rule", others(before.open), others(after.open)],
    ["CHAP users", before.chapUsers.length, after.chapUsers.length],
  ];
}

function outcome(before, after) {
  const who = (sessions) =>
    `${many(sessions.length, "session")} (${sessions
      .slice(0, 5)
      .map((session) => shortName(session.client))
      .join(", ")}${sessions.length > 5 ? ", …" : ""})`;
  return {
    text: `The access list of ${after.volume} is changed.`,
    numbers: compared(before, after),
    notes: [after.disconnected?.length && `Disconnected: ${who(after.disconnected)}.`],
    warnings: [
      after.sessions?.length && `No longer allowed, but still logged in: ${who(after.sessions)}.`,
      ...(after.missing ?? []).map((server) => server.reason),
    ],
  };
}

const rulesWithout = (access, { initiator, network }) =>
  access.rules.filter((rule) => rule.initiator !== initiator || rule.network !== network);

/** The plan that adds a rule. `choice` may have disconnect or keepSessions. */
export function rulePlan(access, rule, choice = {}) {
  const { allow, initiator, network } = rule;
  return {
    numbers: compared(access, { ...access, rules: [...rulesWithout(access, rule), rule] }),
    command: ["access", allow ? "allow" : "deny", access.volume, { initiator, network, ...optionsOf(choice) }],
    run: async () => outcome(access, await send("PUT", pathOf(access, "rules"), { ...rule, ...choice })),
  };
}

const addRule = (allow, label) => ({
  id: allow ? "allow" : "deny",
  label,
  role: "admin",
  async open(access) {
    const present = await sessionsOf(access);
    return {
      title: `${label} on ${access.volume}`,
      submit: allow ? "Allow" : "Deny",
      fields: [
        textField("initiator", "Initiator name", {
          isOptional: true,
          suggestions: present.sessions.map((session) => session.client),
          hint: "See /etc/iscsi/initiatorname.iscsi. It may end in *.",
        }),
        textField("network", "Address or network", { isOptional: true, hint: "For example 10.1.0.0/16" }),
        ...(allow ? [] : sessionFields()),
      ],
      plan({ initiator, network, ...choice }) {
        if (!initiator && !network) throw new Error("Give an initiator name, a network, or both.");
        return { ...rulePlan(access, { allow, initiator, network }, choice), notes: [!allow && loggedIn(present)] };
      },
    };
  },
});

export const allowHost = addRule(true, "Allow a host");
export const denyHost = addRule(false, "Deny a host");

export const forgetRule = {
  id: "forget",
  label: "Remove",
  role: "admin",
  async open({ access, rule }) {
    const { initiator, network } = rule;
    const present = await sessionsOf(access);
    return {
      title: `Remove the rule for ${[initiator, network].filter(Boolean).join(" from ")}`,
      fields: rule.allow ? sessionFields() : [],
      plan: (choice) => ({
        numbers: compared(access, { ...access, rules: rulesWithout(access, rule) }),
        notes: [loggedIn(present)],
        command: ["access", "forget", access.volume, { initiator, network, ...optionsOf(choice) }],
        run: async () =>
          outcome(access, await send("DELETE", withQuery(pathOf(access, "rules"), { initiator, network, ...choice }))),
      }),
    };
  },
};

const setOpen = (open, label) => ({
  id: open ? "open" : "close",
  label,
  role: "admin",
  async open(access) {
    const present = await sessionsOf(access);
    return {
      title: open ? `Open ${access.volume} to every host` : `Close ${access.volume} to hosts without a rule`,
      fields: open ? [] : sessionFields(),
      plan: (choice) => ({
        numbers: compared(access, { ...access, open }),
        notes: [loggedIn(present)],
        warnings: [
          open &&
            !access.chapUsers.length &&
            "Any host that reaches a portal can then read and write it, unless a rule denies that.",
        ],
        command: ["access", open ? "open" : "close", access.volume, optionsOf(choice)],
        run: async () => outcome(access, await send("PUT", pathOf(access, "open"), { open, ...choice })),
      }),
    };
  },
});

export const openVolume = setOpen(true, "Open to all");
export const closeVolume = setOpen(false, "Close to others");

const chapPath = (access, mutual) => pathOf(access, mutual ? "mutual-chap" : "chap");

export const SECRET_NOTE = "The command reads the secret from standard input.";

const targetChapPlan = (access, { user, secret }, choice) => ({
  numbers: [["The target's user", access.mutualUser ?? "none", user]],
  notes: [SECRET_NOTE],
  obstacle: !secret && "Fill in “Secret”.",
  command: ["access", "chap", access.volume, { user, "secret-file": "-", mutual: true, ...optionsOf(choice) }],
  run: async () => outcome(access, await send("PUT", chapPath(access, true), { user, secret, ...choice })),
});

function hostChapPlan(access, { user, secret, tied }, choice) {
  const isNew = !access.chapUsers.includes(user);
  const before = (!isNew && access.chapInitiators?.[user]) || [];
  const initiators = !tied ? before : tied === "*" ? [] : tied.split(/[\s,]+/).filter(Boolean);
  const words = (names) => names.join(", ") || "any";
  const flags = (initiators.length ? initiators : tied ? [""] : []).flatMap((name) => ["--initiator", name]);
  return {
    numbers: [
      ...compared(access, { ...access, chapUsers: [...new Set([...access.chapUsers, user])] }),
      [`Initiators of ${user}`, isNew ? "–" : words(before), words(initiators)],
    ],
    warnings: [
      !access.chapUsers.length && "Every host then needs CHAP.",
      !initiators.length && "Whoever has this secret can log in under another host's name. Tie it to an initiator.",
    ],
    notes: [secret ? SECRET_NOTE : !isNew && "The user keeps its secret."],
    obstacle: !secret && (isNew || !tied) && "Fill in “Secret”.",
    command: ["access", "chap", access.volume, { user, "secret-file": secret && "-", ...optionsOf(choice) }, ...flags],
    run: async () =>
      outcome(access, await send("PUT", chapPath(access), { user, initiators, ...(secret && { secret }), ...choice })),
  };
}

export const setChap = {
  id: "chap",
  label: "Set a CHAP user",
  role: "admin",
  open: async (access) => ({
    title: `Set a CHAP user of ${access.volume}`,
    fields: [
      textField("user", "User"),
      textField("secret", "Secret", {
        type: "password",
        isOptional: true,
        hint: "12 to 255 bytes. It is never shown again.",
      }),
      checkField("mutual", "Mutual CHAP: the target proves itself with it"),
      textField("tied", "Initiators that may use it", {
        isOptional: true,
        suggestions: (await sessionsOf(access)).sessions.map((session) => session.client),
        hint: "Separate several by spaces; * allows any. If empty, a user keeps those that it has.",
        when: ({ mutual }) => !mutual,
      }),
      ...sessionFields(),
    ],
    plan: (values) => (values.mutual ? targetChapPlan : hostChapPlan)(access, values, choiceIn(values)),
  }),
};

export const removeChap = {
  id: "remove-chap",
  label: "Remove",
  role: "admin",
  open: ({ access, user, mutual }) => ({
    title: `Remove CHAP user ${user}`,
    fields: sessionFields(),
    plan: (choice) => ({
      numbers: mutual
        ? [["The target's user", user, "none"]]
        : compared(access, { ...access, chapUsers: access.chapUsers.filter((each) => each !== user) }),
      warnings: [
        !mutual && access.chapUsers.length === 1 && "This is the last user: hosts then log in without a secret.",
      ],
      command: ["access", "chap", access.volume, { user, remove: true, mutual, ...optionsOf(choice) }],
      run: async () => outcome(access, await send("DELETE", withQuery(chapPath(access, mutual), { user, ...choice }))),
    }),
  }),
};
