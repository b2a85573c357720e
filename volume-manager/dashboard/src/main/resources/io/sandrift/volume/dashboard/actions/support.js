// Download a support bundle.
import { download } from "../data/api.js";
import { make } from "../ui/dom.js";
import { size } from "../ui/format.js";

const KEPT_MILLIS = 60000;

export const supportBundle = {
  id: "support-bundle",
  label: "Support bundle",
  role: "admin",
  open: () => ({
    title: "Download a support bundle",
    submit: "Download",
    plan: () => ({
      notes: [
        "One ZIP file with the status, settings, versions, logs, threads and recent events of all servers.",
        "It holds no secret and no volume data, but names and addresses of volumes, hosts and users.",
      ],
      command: ["support-bundle"],
      async run() {
        const { name, blob } = await download("/v1/support-bundle");
        const href = URL.createObjectURL(blob);
        make("a", { href, download: name }).click();
        setTimeout(() => URL.revokeObjectURL(href), KEPT_MILLIS);
        return { text: `${name} is downloaded: ${size(blob.size)}.`, notes: ["Its manifest.json names anything missing."] };
      },
    }),
  }),
};
