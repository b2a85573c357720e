// Channels, silences, and the second copy of the audit log.
import { get, send } from "../data/api.js";
import { serverIds } from "../data/cluster.js";
import { time } from "../ui/format.js";
import { asChoices } from "../ui/table.js";
import { checkField, choiceField, textField } from "./fields.js";

export const CHANNELS = "/v1/notifications/channels";
export const SILENCES = "/v1/notifications/silences";

export const AUDIT_KINDS = ["syslog", "audit-webhook"];

const KINDS = {
  mail: "Mail",
  webhook: "Webhook",
  heartbeat: "Heartbeat",
  syslog: "Audit log to syslog",
  "audit-webhook": "Audit log to a webhook",
};
const FORMATS = { "": "By its URL, or plain JSON", json: "Plain JSON", slack: "Slack", mattermost: "Mattermost", teams: "Teams" };
const SYSLOG_FORMATS = { "": "Each message after its length", lines: "One message on each line" };
const AUDIT_FORMATS = {
  "": "By its URL, or batches of JSON",
  otlp: "OpenTelemetry, also for Loki and Datadog",
  splunk: "Splunk",
  elastic: "Elasticsearch or OpenSearch",
  lines: "One entry on each line",
  json: "Batches of JSON",
};
const TLS = { "": "By the port", starttls: "STARTTLS", implicit: "Implicit TLS", none: "None" };
const INTERVALS = { 30: "30 seconds", 60: "1 minute", 300: "5 minutes", 3600: "1 hour" };
const HOURS = { 1: "1 hour", 2: "2 hours", 8: "8 hours", 24: "1 day", 168: "1 week", 720: "30 days" };
const NOTES = {
  mail: "One mail is sent when alerts open, and one when they end.",
  webhook: "One message is posted when alerts open, and one when they end.",
  heartbeat: "The service at the URL should raise an alarm when the requests stop.",
  syslog: "Each server sends all its audit entries. For a private certificate authority, use the command with --ca-file.",
  "audit-webhook": "Each server posts all its audit entries.",
};

const only = (...kinds) => ({ when: ({ kind }) => kinds.includes(kind) });
const given = (values) => Object.fromEntries(Object.entries(values).filter(([, value]) => value));

const channelFields = () => [
  textField("name", "Name", { hint: "For example ops-mail" }),
  choiceField("kind", "Kind", KINDS, { value: "mail" }),
  textField("to", "To", { hint: "Separate several addresses by commas.", ...only("mail") }),
  textField("from", "From", only("mail")),
  textField("smtp", "Mail server", { hint: "For example smtp.example.com:587", ...only("mail") }),
  choiceField("tls", "Encryption", TLS, only("mail")),
  textField("user", "User", { isOptional: true, ...only("mail") }),
  textField("password", "Password", { type: "password", isOptional: true, ...only("mail") }),
  textField("secretUrl", "URL", { hint: "Only its host is shown again.", ...only("webhook", "heartbeat", "audit-webhook") }),
  textField("address", "Receiver", { hint: "For example tls://logs.example.com:6514. tcp:// isn't encrypted.", ...only("syslog") }),
  choiceField("format", "Format", FORMATS, only("webhook")),
  choiceField("syslogFormat", "Format", SYSLOG_FORMATS, only("syslog")),
  choiceField("auditFormat", "Format", AUDIT_FORMATS, only("audit-webhook")),
  textField("secretHeaders", "Headers", {
    type: "lines",
    isOptional: true,
    hint: "One on each line, for example Authorization: Splunk TOKEN. They aren't shown again.",
    ...only("audit-webhook"),
  }),
  choiceField("every", "Every", INTERVALS, { value: 60, ...only("heartbeat") }),
  textField("label", "This cluster's name", { isOptional: true, placeholder: "Sandrift", ...only("mail", "webhook", ...AUDIT_KINDS) }),
  checkField("onlyCritical", "Only critical alerts", only("mail", "webhook")),
];

function channelPlan({ to, every, syslogFormat, auditFormat, ...values }) {
  const { name, kind, from, smtp, tls, user, password, secretUrl, secretHeaders, address, label, onlyCritical } = values;
  const format = values.format ?? syslogFormat ?? auditFormat;
  const recipients = to?.split(/[\s,]+/).filter(Boolean);
  const flags = { [kind]: recipients?.join(",") ?? address ?? "-", from, smtp, tls, user, "password-file": password && "-", format };
  return {
    notes: [
      NOTES[kind],
      (secretUrl || password) && `The command reads the ${password ? "password" : "URL"} from standard input.`,
      secretHeaders && `It reads the headers from the file ${name}.headers.`,
    ],
    command: [
      "notify",
      "add",
      name,
      flags,
      { "header-file": secretHeaders && `${name}.headers`, every: every && `${every}s`, label, "only-critical": onlyCritical },
    ],
    async run() {
      await send("POST", CHANNELS, given({ ...values, format, to: recipients, everySeconds: Number(every) }));
      return { text: `Channel ${name} is added.`, notes: ["Test it, to see that messages arrive."] };
    },
  };
}

export const addChannel = {
  id: "add-channel",
  label: "Add channel",
  role: "admin",
  open: () => ({ title: "Add a channel", fields: channelFields(), plan: channelPlan }),
};

export const testChannel = {
  id: "test-channel",
  label: "Test",
  role: "operator",
  open: ({ name, destination }) => ({
    title: `Test ${name}`,
    submit: "Send",
    plan: () => ({
      notes: [`This server sends a test to ${destination}.`],
      command: ["notify", "test", name],
      run: async () => ({ text: `${(await send("POST", `${CHANNELS}/${name}/test`)).sentBy} has sent it.` }),
    }),
  }),
};

export const removeChannel = {
  id: "remove-channel",
  label: "Remove",
  role: "admin",
  isDangerous: true,
  open: ({ name, destination }) => ({
    title: `Remove channel ${name}`,
    plan: () => ({
      warnings: [`Nothing more is sent to ${destination}.`],
      command: ["notify", "remove", name],
      async run() {
        await send("DELETE", `${CHANNELS}/${name}`);
        return { text: `Channel ${name} is removed.` };
      },
    }),
  }),
};

/** @param {boolean} enabled */
const auditCopy = (enabled) => ({
  id: enabled ? "start-audit-copy" : "stop-audit-copy",
  label: enabled ? "Keep a second copy" : "Stop copying",
  role: "admin",
  open: () => ({
    title: enabled ? "Keep a second copy of the audit log" : "Stop copying the audit log",
    plan: () => ({
      notes: [enabled && "Each server copies its audit log to another server."],
      warnings: [!enabled && "New entries will be missing while their server is away, and lost with its disk."],
      command: ["audit", "copy", enabled ? "on" : "off"],
      async run() {
        await send("PUT", "/v1/audit/copy", { enabled });
        return { text: `The second copy is ${enabled ? "on" : "off"}.` };
      },
    }),
  }),
});

export const startAuditCopy = auditCopy(true);
export const stopAuditCopy = auditCopy(false);

/** The subject is an open alert, or none. */
export const silence = {
  id: "silence",
  label: "Silence",
  role: "operator",
  async open(subject) {
    const { alertNames } = await get(SILENCES);
    const servers = [...serverIds(), subject?.server].filter(Boolean);
    return {
      title: "Silence alerts",
      fields: [
        choiceField("alert", "Alert", { "": "Any", ...asChoices(alertNames) }, { value: subject?.name }),
        choiceField("server", "Server", { "": "Any", ...asChoices(servers) }, { value: subject?.server }),
        textField("volume", "Volume", { isOptional: true, placeholder: "Any" }),
        choiceField("hours", "For", HOURS, { value: 2 }),
        textField("reason", "Reason", { isOptional: true }),
      ],
      plan: ({ hours, ...match }) => ({
        warnings: [!match.alert && !match.server && !match.volume && "No new alert at all is sent in that time."],
        notes: ["Alerts that are still open at the end are sent then."],
        command: ["notify", "silence", { for: `${hours}h`, ...match }],
        async run() {
          const { until } = await send("POST", SILENCES, { seconds: hours * 3600, ...match });
          return { text: `Silenced until ${time(until)}.` };
        },
      }),
    };
  },
};

export const endSilence = {
  id: "end-silence",
  label: "End",
  role: "operator",
  open: ({ id }) => ({
    title: "End the silence",
    plan: () => ({
      notes: ["Alerts that it has held back are sent, if they are still open."],
      command: ["notify", "unsilence", id],
      async run() {
        await send("DELETE", `${SILENCES}/${id}`);
        return { text: "The silence has ended." };
      },
    }),
  }),
};
