// Shown in place of any page while ZooKeeper's catalog is empty or old.
import { actionButton } from "../actions/dialog.js";
import { supportBundle } from "../actions/support.js";
import { readCluster } from "../data/cluster.js";
import { healthNotice } from "../parts/health.js";
import { commandLine } from "../ui/command.js";
import { copyable, pageHead, panel, soft } from "../ui/widgets.js";

export const recoveryPage = () => [
  pageHead("The cluster waits for recovery", { actions: actionButton(supportBundle) }),
  healthNotice(readCluster(), []),
  panel(
    "What to do",
    null,
    soft("Start all servers. Each has a copy of the catalog on its disk. Then an admin runs this command."),
    copyable(commandLine(["cluster", "recover"])),
    soft("It shows what it has found, and asks before it changes anything. This page goes on by itself afterwards."),
  ),
];
