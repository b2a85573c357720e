// Move and disconnect sessions.
import { get, send } from "../data/api.js";
import { shortName } from "../ui/format.js";
import { pressureWords } from "../ui/pressure.js";
import { rulePlan } from "./access.js";
import { checkField, choiceField, textField } from "./fields.js";

export const moveSession = {
  id: "move",
  label: "Move",
  role: "operator",
  async open(id) {
    const [session, { servers }] = await Promise.all([get(`/v1/sessions/${id}`), get("/v1/servers")]);
    if (session.loginRefusal) throw new Error(`The host couldn't log in again: ${session.loginRefusal}.`);
    const others = servers
      .filter((each) => each.id !== session.server && each.state === "alive" && !each.draining)
      .sort((a, b) => a.pressure - b.pressure);
    if (!others.length) throw new Error("No other server takes sessions.");
    function sessionsAt(server, change) {
      const { sessions } = servers.find((each) => each.id === server);
      return [`Sessions at ${server}`, sessions, sessions + change];
    }
    return {
      title: `Move ${shortName(session.client)}`,
      fields: [
        choiceField(
          "to",
          "To",
          Object.fromEntries(others.map((each) => [each.id, `${each.id}, ${pressureWords(each)}`])),
        ),
        textField("reason", "Reason", { isOptional: true, hint: "Optional; kept with the decision." }),
      ],
      plan: ({ to, reason }) => ({
        numbers: [sessionsAt(session.server, -1), sessionsAt(to, 1)],
        notes: ["The host logs in again at the other server. Its I/O goes on without an error."],
        command: ["session", "move", id, { to, reason }],
        async run() {
          const moved = await send("POST", `/v1/sessions/${id}/move`, {
            to,
            reason: reason || "asked for on the dashboard",
          });
          return {
            text: `${shortName(session.client)} has moved.`,
            numbers: [["Served by", session.server, moved.server]],
          };
        },
      }),
    };
  },
};

export const disconnectSession = {
  id: "disconnect",
  label: "Disconnect",
  role: "operator",
  isDangerous: true,
  async open(id) {
    const { client, address, volume } = await get(`/v1/sessions/${id}`);
    const [{ total }, access] = await Promise.all([
      get(`/v1/sessions?volume=${volume}&limit=1`),
      get(`/v1/volumes/${volume.split(":")[0]}/access`).catch(() => null),
    ]);
    const once = {
      numbers: [[`Sessions of ${volume}`, total, total - 1]],
      notes: [
        `${client} is connected from ${address}.`,
        "Most hosts log in again at once, unless the access list keeps them out.",
      ],
      command: ["session", "disconnect", id],
      async run() {
        const { server } = await send("POST", `/v1/sessions/${id}/disconnect`);
        return { text: `${server} has ended the session of ${shortName(client)}.` };
      },
    };
    const forGood = () => ({
      ...rulePlan(access, { allow: false, initiator: client, network: "" }, { disconnect: true }),
      warnings: [
        "All sessions of this volume that the list denies are ended. A host that has it mounted gets I/O errors.",
      ],
    });
    return {
      title: `Disconnect ${shortName(client)} from ${volume}`,
      fields: [access && checkField("deny", "Keep it out: deny this initiator", { role: "admin" })],
      plan: ({ deny }) => (deny ? forGood() : once),
    };
  },
};
