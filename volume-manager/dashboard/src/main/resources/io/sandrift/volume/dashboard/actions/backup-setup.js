// Add, change and remove backup targets and schedules.
import { get, send } from "../data/api.js";
import { classNames } from "../data/cluster.js";
import { parseCount, parseInterval, parseRate } from "../data/parse.js";
import { exactSize } from "../ui/format.js";
import { asChoices } from "../ui/table.js";
import { copyable } from "../ui/widgets.js";
import { targetPath } from "./backups.js";
import { checkField, choiceField, textField } from "./fields.js";

const OPTIONAL = { isOptional: true };
const BUCKET = { when: ({ url }) => url.startsWith("s3:") };
const KEYS = { fresh: "With a new key", known: "With the key of its backups", none: "None" };
const USES = { write: "Read and write", read: "Read only", take: "Take over from a cluster that is off" };

const newKey = () => [...crypto.getRandomValues(new Uint8Array(32))].map((byte) => byte.toString(16).padStart(2, "0")).join("");

export const addTarget = {
  id: "add-backup-target",
  label: "Add target",
  role: "admin",
  open(targets) {
    const fresh = newKey();
    return {
      title: "Add a backup target",
      fields: [
        textField("name", "Name", { placeholder: "offsite" }),
        textField("url", "Bucket or directory", { hint: "s3://bucket/sandrift, or a path that every server has mounted" }),
        textField("endpoint", "S3 server", { ...BUCKET, ...OPTIONAL, hint: "Its URL, unless it is Amazon's" }),
        textField("region", "Region", { ...BUCKET, ...OPTIONAL, placeholder: "us-east-1" }),
        textField("accessKeyId", "Access key", BUCKET),
        textField("secret", "Secret key", { ...BUCKET, type: "password" }),
        textField("immutableFor", "Immutable for", { ...BUCKET, ...OPTIONAL, hint: "For example 30d. The bucket needs Object Lock" }),
        textField("authority", "Private certificate authority", {
          ...OPTIONAL,
          type: "lines",
          placeholder: "-----BEGIN CERTIFICATE-----",
          hint: "Only if no public authority has signed the S3 server's certificate",
          when: ({ endpoint }) => Boolean(endpoint) && !endpoint.startsWith("http:"),
        }),
        choiceField("use", "Use", USES),
        choiceField("encryption", "Encryption", KEYS),
        textField("key", "Key", { type: "password", when: ({ encryption }) => encryption === "known" }),
        checkField("saved", "I have saved this key outside the cluster", { detail: copyable(fresh), when: ({ encryption }) => encryption === "fresh" }),
      ],
      plan({ name, url, endpoint, region, authority, accessKeyId, secret, immutableFor, use, encryption, key, saved }) {
        const [encrypted, readOnly, takeOver] = [encryption !== "none", use === "read", use === "take"];
        const flags = { endpoint, region, "immutable-for": immutableFor, "read-only": readOnly, "take-over": takeOver };
        const secrets = { accessKeyId, secretAccessKey: secret?.trim(), encryptionSecret: saved ? fresh : key?.trim() };
        return {
          warnings: [
            encryption === "fresh" && "Without this key no backup can be restored. It is never shown again.",
            takeOver && "If the other cluster still runs, each may delete data that the other needs.",
            immutableFor && immutableFor !== "off" && "Nobody can lift a lock, and the store bills for what is locked.",
            targets.some((each) => each.name === name) && "This changes the target of that name.",
          ],
          notes: [
            encrypted && `The command reads the key from ${name}.key.`,
            authority && `The command reads the authority from ${name}-ca.pem.`,
            accessKeyId && "The command reads the credentials from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.",
          ],
          obstacle: saved === false && "Save the key first.",
          command: ["backup", "target", "add", name, url, { ...flags, "endpoint-ca-file": authority && `${name}-ca.pem`, "no-encryption": !encrypted }],
          async run() {
            const body = { url, endpoint, region, authority, immutableFor: immutableFor || undefined, encrypted, readOnly, takeOver, ...secrets };
            const { writable, warnings = [] } = await send("PUT", targetPath(name), body);
            const lacksUse = !writable && !readOnly && "Another cluster writes there, so this one only reads.";
            return { text: `Target ${name} is added.`, warnings: [...warnings, lacksUse] };
          },
        };
      },
    };
  },
};

const removal = (id, describe) => ({
  id,
  label: "Remove",
  role: "admin",
  isDangerous: true,
  open(subject) {
    const { title, note, command, path } = describe(subject);
    const run = () => send("DELETE", path).then(() => ({ text: "It is removed. Its backups stay." }));
    return { title, plan: () => ({ notes: [note], command, run }) };
  },
});

export const removeTarget = removal("remove-backup-target", ({ name }) => ({
  title: `Remove target ${name}`,
  note: "Its backups stay where they are. The cluster forgets the key, so you need your own copy to read them.",
  command: ["backup", "target", "remove", name],
  path: targetPath(name),
}));

export const removeSchedule = removal("unschedule-backups", ({ id, target, ...scope }) => ({
  title: `Stop the backups of ${volumesOf(scope)} to ${target}`,
  note: "The backups that it made stay until you delete them.",
  command: ["backup", "schedule", "remove", id],
  path: `/v1/backup-schedules/${id}`,
}));

export const keeps = ({ rules }) =>
  rules.map(({ keep, every, at, zone }) => `${keep} × ${every}${at ? ` at ${at} ${zone}` : ""}`).join(", ");

export const volumesOf = ({ volume, serviceClass, label }) => volume ?? (serviceClass ? `class ${serviceClass}` : `label ${label}`);

const SCOPES = { volume: "One volume", serviceClass: "A service class", label: "All with a label" };
const RULE_NUMBERS = [1, 2, 3, 4, 5, 6, 7, 8];
const scopeKey = (scope) => volumesOf(scope).replace(/\s*=\s*/g, "=").split(/[\s,]+/).sort().join();
const startOf = ({ at = "00:00", zone = "UTC" }) => ({ at, zone });

/** A pair of fields for each rule, and an empty pair for one more. */
function scheduleFields({ rules, verifyEvery, bytesPerSecond }) {
  function pair(n) {
    const { every, keep } = rules[n - 1] ?? {};
    const more = { ...OPTIONAL, when: (values) => n <= rules.length || Boolean(values[`every${n - 1}`]) };
    return [
      textField(`every${n}`, n > 1 ? "And every" : "Every", { ...more, value: every, placeholder: "such as 1h, 1d or 1w" }),
      textField(`keep${n}`, "Backups to keep", { ...more, value: keep }),
    ];
  }
  return [
    ...RULE_NUMBERS.flatMap(pair),
    textField("at", "At", { value: startOf(rules[0]).at }),
    textField("zone", "Time zone", { value: startOf(rules[0]).zone, suggestions: Intl.supportedValuesOf("timeZone") }),
    textField("verify", "Verify every", { value: verifyEvery ?? "never", hint: "An interval, or never" }),
    textField("rate", "At most", { ...OPTIONAL, value: bytesPerSecond > 0 && `${exactSize(bytesPerSecond)}/s`, placeholder: "such as 50 MiB/s" }),
  ];
}

async function parseRule(every, keep) {
  if (!keep) throw new Error(`Say how many of the backups every ${every} to keep.`);
  return { every: (await parseInterval(every)).every, keep: await parseCount(keep) };
}

/** The rules that were there `before` keep their own time and zone, unless the user changes that field. */
async function schedulePlan({ volume, serviceClass, label, target, verify, rate, ...values }, before) {
  const rules = await Promise.all(RULE_NUMBERS.filter((n) => values[`every${n}`]).map((n) => parseRule(values[`every${n}`], values[`keep${n}`])));
  const start = Object.fromEntries(Object.entries(startOf(values)).filter(([key, value]) => !before || value !== startOf(before[0])[key]));
  const timed = rules.map((rule) => ({ ...(before?.find(({ every }) => every === rule.every) ?? before?.[0]), ...rule, ...start }));
  const verifyEvery = /^never$/i.test(verify) ? "never" : (await parseInterval(verify)).every;
  const body = { volume, serviceClass, label, rules: timed, verifyEvery, bytesPerSecond: rate ? await parseRate(rate) : 0 };
  const options = { at: start.at, "time-zone": start.zone, "verify-every": verifyEvery, rate: rate || (before && "0") };
  return {
    notes: [before ? "Earlier backups stay as long as their rules would keep them. Empty an interval to drop it." : "The first backup begins at once."],
    obstacle: rules.length === 0 && "Fill in “Every”.",
    command: ["backup", "schedule", volume ?? { "service-class": serviceClass, label }, { to: target }, ...rules, options],
    async run() {
      const set = await send("POST", `${targetPath(target)}/schedules`, body);
      return { text: `The schedule keeps ${keeps(set)}.`, notes: [set.replaced && `Before, it kept ${keeps(set.replaced)}.`] };
    },
  };
}

export const addSchedule = {
  id: "schedule-backups",
  label: "Add schedule",
  role: "admin",
  async open({ writable, schedules, volumes, withoutBackup, volume }) {
    const names = [...volumes.map((each) => each.volume), ...withoutBackup].sort();
    const only = (wanted) => ({ isOptional: false, when: ({ scope }) => scope === wanted });
    return {
      title: "Schedule backups",
      fields: [
        choiceField("scope", "Back up", SCOPES),
        choiceField("volume", "Volume", asChoices(volume ? [volume] : names), only("volume")),
        choiceField("serviceClass", "Service class", asChoices(classNames(await get("/v1/policies"))), only("serviceClass")),
        textField("label", "Labels", { ...only("label"), placeholder: "team=web" }),
        choiceField("target", "Target", asChoices(writable)),
        ...scheduleFields({ rules: [{ every: "1d", keep: 30, zone: Intl.DateTimeFormat().resolvedOptions().timeZone }], verifyEvery: "1w" }),
      ],
      plan: (values) =>
        schedules.some((each) => each.target === values.target && scopeKey(each) === scopeKey(values))
          ? { obstacle: `There is a schedule for ${volumesOf(values)} at ${values.target}. Edit that one.` }
          : schedulePlan(values),
    };
  },
};

export const editSchedule = {
  id: "edit-backup-schedule",
  label: "Edit",
  role: "admin",
  open: (schedule) => ({
    title: `Backups of ${volumesOf(schedule)} to ${schedule.target}`,
    submit: "Save",
    fields: scheduleFields(schedule),
    plan: (values) => schedulePlan({ ...schedule, ...values }, schedule.rules),
  }),
};
