// End a person's sign-in, or switch single sign-on off.
import { send } from "../data/api.js";

export const endSignIn = {
  id: "end-sign-in",
  label: "End",
  role: "admin",
  isDangerous: true,
  /** @param {{ id: string, name: string }} signIn */
  open: ({ id, name }) => ({
    title: `End a sign-in of ${name}`,
    plan: () => ({
      warnings: ["Its token stops working at once."],
      notes: ["The person can sign in again, unless the provider or the roles prevent it."],
      command: ["sso", "end", id],
      async run() {
        await send("POST", "/v1/sso/sign-ins/end", { ids: [id] });
        return { text: `The sign-in of ${name} has ended.` };
      },
    }),
  }),
};

export const switchSsoOff = {
  id: "sso-off",
  label: "Switch off",
  role: "admin",
  isDangerous: true,
  open: () => ({
    title: "Switch single sign-on off",
    plan: () => ({
      warnings: [
        "All sign-ins end at once, and the settings are deleted.",
        "Only users' tokens, and root on a server, will still work.",
      ],
      command: ["sso", "off"],
      async run() {
        await send("DELETE", "/v1/sso");
        return { text: "Single sign-on is off." };
      },
    }),
  }),
};
