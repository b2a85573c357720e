# shellcheck shell=bash
# Sourced by the scripts that run containers. Defines
#   enter_namespaces COMMAND...   runs the command as the first process of new namespaces, in a cgroup of its own, and then exits
# All processes end with that command. It finds IN_NAMESPACE set.

enter_namespaces() {
  group=$(mktemp -d "$(findmnt -n -f -t cgroup2 -o TARGET)/sandrift-bench.XXXXXX")
  trap 'find "$group" -depth -type d -delete' EXIT
  trap : INT TERM # waits for the namespaces to end
  (
    echo $BASHPID >"$group/cgroup.procs"
    IN_NAMESPACE=yes exec unshare --net --uts --ipc --cgroup --pid --kill-child --mount-proc "$@"
  )
  exit
}
