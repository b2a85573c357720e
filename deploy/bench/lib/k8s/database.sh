# shellcheck shell=bash
# Sourced by proofs/kubelet: SQLite in a pod, and its client on this machine. Each transaction adds a row to two databases, one on
# ext4 with one path, and one on XFS with multipath. Defines
#   make_database_image         writes SQLite's image to $images/guest/sqlite.tar; wants images.sh
#   create_database NAMESPACE   creates the StatefulSet db
#   start_client, stop_client   the client commits twice a second, and lists each acknowledged row in $work/acknowledged
#   await_commits               waits until ten more commits are acknowledged
#   verify FILE                 fails unless both databases are intact and equal, and have the file's rows; lists theirs in $work/rows

make_database_image() {
  local files=$images/guest/files program
  rm -rf "$files"
  mkdir -p "$files"/{bin,tmp}
  cp /bin/busybox "$(command -v sqlite3)" "$files/bin"
  for program in sh nc sleep; do ln -s busybox "$files/bin/$program"; done
  ldd "$files/bin/sqlite3" | grep -o '/[^ ]*' | xargs cp -L --parents -t "$files"
  # With this command, it also serves as the pods' pause image.
  pack localhost/sqlite:3 "$files" --cmd '["sh", "-c", "trap exit TERM; sleep 1000000 & wait"]'
  export_image localhost/sqlite:3 guest/sqlite
}

create_database() {
  kubectl create --namespace "$1" -f - <<'END'
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      hostNetwork: true
      automountServiceAccountToken: false
      securityContext: {runAsUser: 999, fsGroup: 999}
      containers:
        - name: sqlite
          image: localhost/sqlite:3
          command: [sh, -c, "trap exit TERM; nc -ll -p 5000 -e sqlite3 -bail /single/db & wait"]
          volumeMounts: [{name: single, mountPath: /single}, {name: multi, mountPath: /multi}]
  volumeClaimTemplates:
    - metadata: {name: single}
      spec: {storageClassName: sandrift, accessModes: [ReadWriteOnce], resources: {requests: {storage: 128Mi}}}
    - metadata: {name: multi}
      spec: {storageClassName: multipath, accessModes: [ReadWriteOnce], resources: {requests: {storage: 320Mi}}}
END
}

connect() { # as the file descriptor 4
  exec 4<>"/dev/tcp/192.0.2.${number[$site-node]}/5000" &&
    echo "ATTACH '/multi/db' AS multi; PRAGMA main.synchronous = EXTRA; PRAGMA multi.synchronous = EXTRA;" >&4
}
sql() (connect && printf '%s\n.quit\n' "$1" >&4 && timeout 300 cat <&4)
database_answers() { [[ $(sql 'SELECT 1;') == 1 ]]; }

commit_until_stopped() {
  local row answer began longest=0
  connect
  until [[ -e $work/stop ]]; do
    row=$EPOCHREALTIME-$SRANDOM began=$SECONDS
    echo "BEGIN; INSERT INTO main.orders VALUES ('$row', randomblob(3000)); INSERT INTO multi.orders SELECT * FROM main.orders
      WHERE id = '$row'; COMMIT; SELECT 'committed';" >&4
    read -r -t 600 answer <&4
    [[ $answer == committed ]]
    echo "$row" >>"$work/acknowledged"
    ((SECONDS - began <= longest)) || longest=$((SECONDS - began))
    sleep 0.5
  done
  echo "$longest" >"$work/longest"
}

start_client() {
  rm -f "$work"/{stop,longest}
  commit_until_stopped 2>>"$work/client.log" &
  echo $! >"$work/client.pid"
  disown
  await_commits
}
stop_client() { # fails if a commit has failed, or the connection was lost
  touch "$work/stop"
  await 120 test -s "$work/longest"
}
abandon_client() { kill "$(<"$work/client.pid")" 2>/dev/null || true; }

commits() { wc -l <"$work/acknowledged"; }
has_commits() { (($(commits) >= $1)); }
await_commits() { await 300 has_commits $(($(commits) + 10)); }

verify() {
  # The files leave the node's cache, so that SQLite reads the volumes.
  # shellcheck disable=SC2016 # the node expands it
  on "$site-node" 'for file in /var/lib/kubelet/plugins/kubernetes.io/csi/*/*/globalmount/db; do
    dd if=$file iflag=nocache count=0 status=none; (($(fincore -nbo RES $file) == 0)); done'
  [[ $(sql 'PRAGMA integrity_check; SELECT count(*) FROM main.orders AS a FULL JOIN multi.orders AS b USING (id)
    WHERE a.data IS NOT b.data;') == $'ok\n0' ]]
  sql 'SELECT id FROM main.orders;' >"$work/rows"
  [[ -s $1 ]]
  not grep -vxFf "$work/rows" "$1"
}
