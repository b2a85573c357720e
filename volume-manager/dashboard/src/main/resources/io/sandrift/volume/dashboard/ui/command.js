// Command lines that can be pasted into a POSIX shell.

const USUAL_ADMIN = "127.0.0.1:8480";

const quoted = (word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

function adminAddress() {
  const { protocol, hostname, port } = location;
  return protocol === "https:" ? `https://${hostname}:${port || 443}` : `${hostname}:${port || 80}`;
}

/** ["volume", "delete", "db", { force: true }]: an object holds options, and those without a value are left out. */
export function commandLine(parts) {
  const option = ([name, value]) => (!value ? [] : value === true ? [`--${name}`] : [`--${name}`, value]);
  const all = ["sandrift", ...parts, { admin: adminAddress() !== USUAL_ADMIN && adminAddress() }];
  const words = all.flatMap((part) => (typeof part === "object" ? Object.entries(part).flatMap(option) : part));
  return words.map(String).map(quoted).join(" ");
}
