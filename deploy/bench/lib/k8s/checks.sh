# Sourced by kubernetes: its checks. Each begins and ends without claims.

count() { kubectl get "$1" "${@:3}" -o json | jq "[.items[] | select(${2:-true})] | length"; } # KINDS CONDITION OPTION...
field() { kubectl get "$1" -o "jsonpath={$2}"; }
apply() { kubectl create -f - >/dev/null; }
inside() { kubectl exec "$1" -- sh -ec "$2"; }
volume_of() { field "pv/$(field "pvc/$1" .spec.volumeName)" .spec.csi.volumeHandle; }
properties() { ask "/v1/volumes/$(volume_of "$1")" | jq -r "[$2] | join(\" \")"; } # CLAIM FIELDS
has_event() { kubectl events --for "pvc/$1" | grep -q -- "$2" && echo yes; }

# These print objects.
class() { # NAME PARAMETERS
  echo "---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: $1}, provisioner: csi.sandrift.io,
  allowVolumeExpansion: true, parameters: {$2}}"
}
claim() { # NAME SIZE CLASS [MORE]
  echo "---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: $1},
  spec: {storageClassName: $3, accessModes: [ReadWriteOnce], resources: {requests: {storage: $2}}, ${4:-}}}"
}
snapshot() { # NAME CLAIM
  echo "---
{apiVersion: snapshot.storage.k8s.io/v1, kind: VolumeSnapshot, metadata: {name: $1},
  spec: {volumeSnapshotClassName: sandrift, source: {persistentVolumeClaimName: $2}}}"
}
from_snapshot() { echo "dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: $1}"; }
from_claim() { echo "dataSource: {kind: PersistentVolumeClaim, name: $1}"; }
pod() { # NAME NODE, with the claim of that name at /data
  echo "---
{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {nodeSelector: {kubernetes.io/hostname: $2}, terminationGracePeriodSeconds: 1,
  containers: [{name: c, image: busybox, imagePullPolicy: Never, volumeMounts: [{name: data, mountPath: /data}]}],
  volumes: [{name: data, persistentVolumeClaim: {claimName: $1}}]}}"
}
await_pods() { kubectl wait --for condition=Ready --timeout 5m "${@/#/pod/}" >/dev/null; }
write_file() { inside "$1" "echo $2 | dd of=/data/file conv=fsync 2>/dev/null"; }

leftovers() {
  local node
  kubectl get pvc,pv,volumeattachments,volumesnapshots,volumesnapshotcontents -o name
  ask /v1/volumes | jq -r '.volumes[].name'
  ask /v1/snapshots | jq -r '.snapshots[].name'
  ask /v1/sessions | jq -r '.sessions[].client'
  for node in "${workers[@]}"; do
    on "$node" sh -c 'grep kubernetes.io.csi /proc/self/mountinfo; find /run/iscsi/class/*/* /var/lib/iscsi/ifaces/* /var/lib/iscsi/nodes/*/* 2>/dev/null' || true
  done
}
require_nothing_left() {
  kubectl delete deployments,pods,pvc,volumegroupsnapshots --all --wait=false >/dev/null
  kubectl delete volumesnapshots --all --wait=false >/dev/null
  expect 300 '' leftovers
  echo "ok  no volume, snapshot, attachment, session or mount is left"
}

check_sanity() {
  local kubelet=/var/lib/kubelet type skipped=(--ginkgo.skip 'NodeExpandVolume should work')
  echo 'maxIops: "5000"' >"$work/attributes.yaml"
  for type in mount block; do
    on control "$sidecars/csi-sanity" --csi.endpoint $kubelet/plugins/csi.sandrift.io/csi.sock \
      --csi.controllerendpoint "$(on control find $kubelet/pods -name csi.sock -print -quit)" \
      --csi.mountdir $kubelet/sanity --csi.stagingdir $kubelet/sanity-stage --csi.testvolumesize $((64 << 20)) \
      --csi.testvolumeaccesstype $type --csi.testvolumemutableparameters "$work/attributes.yaml" --ginkgo.no-color "${skipped[@]}"
    skipped=() # only ext4 needs CAP_SYS_RESOURCE to grow
  done
}

check_life() {
  sed 's/image: busybox/&\n          imagePullPolicy: Never/' "$unpacked/kubernetes/csi/examples/first-pod.yaml" | apply
  kubectl rollout status deployment first --timeout 5m >/dev/null
  expect 30 ext4 inside deployment/first 'test -s /data/log; grep " /data " /proc/mounts | cut -d" " -f3'
  kubectl delete deployment first --wait=false >/dev/null
  echo "ok  the manual's first workload writes to ext4"

  { class near 'locality: local, cacheMode: write-through'; claim near 64Mi near; } | apply
  expect 0 'write-back auto' properties first .cacheMode,.locality
  expect 120 'write-through local' properties near .cacheMode,.locality
  expect 120 1 count csistoragecapacities '.storageClassName == "near" and .capacity != "0"' -n kube-system
  echo "ok  a volume is write-back with the locality auto unless its class says otherwise, and the class's room is published"

  # Growing a mounted ext4 needs CAP_SYS_RESOURCE, which root lacks on some test machines.
  { class xfs 'csi.storage.k8s.io/fstype: xfs'; claim origin 320Mi xfs; pod origin node2; } | apply
  await_pods origin
  write_file origin before
  kubectl patch pvc origin -p '{"spec": {"resources": {"requests": {"storage": "1Gi"}}}}' >/dev/null
  expect 120 1Gi field "pv/$(field pvc/origin .spec.volumeName)" .spec.capacity.storage
  kubectl annotate pod origin grown=yes >/dev/null # spares the wait for kubelet's next round
  expect 240 1Gi field pvc/origin .status.capacity.storage
  inside origin 'test $(df -m /data | awk "END {print \$2}") -gt 900'
  echo "ok  XFS grows beneath its pod"

  echo '{"apiVersion": "storage.k8s.io/v1", "kind": "VolumeAttributesClass", "metadata": {"name": "slow"},
    "driverName": "csi.sandrift.io", "parameters": {"maxIops": "5000"}}' | apply
  kubectl patch pvc origin -p '{"spec": {"volumeAttributesClassName": "slow"}}' >/dev/null
  expect 120 slow field pvc/origin .status.currentVolumeAttributesClassName
  expect 0 5000 properties origin .maxIops
  echo "ok  an attributes class limits it"

  on node2 pkill -KILL -f 'Sandrift csi node' # only this node's processes are in sight there
  snapshot early origin | apply
  expect 120 true field volumesnapshot/early .status.readyToUse
  write_file origin after
  { claim restored 2Gi xfs "$(from_snapshot early)"; pod restored node2; claim clone 1Gi xfs "$(from_claim origin)"; pod clone node3; } | apply
  await_pods restored clone
  [[ $(inside restored 'cat /data/file') == before && $(inside clone 'cat /data/file') == after ]]
  inside restored 'test $(df -m /data | awk "END {print \$2}") -gt 1900'
  echo "ok  a larger restored volume and a clone have the right data, though the node's driver was killed"

  kubectl label pvc restored clone group=both >/dev/null
  apply <<END
---
{apiVersion: groupsnapshot.storage.k8s.io/v1, kind: VolumeGroupSnapshot, metadata: {name: both},
  spec: {volumeGroupSnapshotClassName: sandrift,
    source: {selector: {matchLabels: {group: both}}}}}
END
  expect 120 true field volumegroupsnapshot/both .status.readyToUse
  expect 120 3 count volumesnapshots .status.readyToUse
  echo "ok  a group snapshot has two members"

  kubectl delete pod/origin pvc/origin pod/clone >/dev/null
  expect 120 0 count pv '.spec.claimRef.name == "origin"'
  { claim late 1Gi xfs "$(from_snapshot early)"; pod late node3; pod clone node4; } | apply
  await_pods late clone
  [[ $(inside late 'cat /data/file') == before && $(inside clone 'cat /data/file') == after ]]
  echo "ok  the snapshot and the clone outlive their origin, and a volume follows its pod to another node"
}

list_blocks() { # ACCOUNT OPTION...: prints OFFSET+LENGTH in KiB. This cluster has no DNS, so a hosts file names the service's pod.
  local service=sandrift-csi-changed-blocks
  echo "$(kubectl -n kube-system get endpointslices -l kubernetes.io/service-name=$service -o 'jsonpath={.items[0].endpoints[0].addresses[0]}')" \
    $service.kube-system.svc >"$work/hosts"
  unshare --mount sh -ec 'mount --bind "$0" /etc/hosts; exec "$@"' "$work/hosts" "$sidecars/snapshot-metadata-lister" -kubeconfig "$KUBECONFIG" \
    -service-account "$1" -service-account-namespace default -n default -o json "${@:2}" |
    jq -r '[.[].block_metadata[] | "\((.byte_offset // 0) / 1024)+\(.size_bytes / 1024)"] | join(" ")'
}

check_blocks() {
  local write='dd if=/dev/urandom of=/disk bs=1M count=1 conv=fsync 2>/dev/null'
  kubectl create serviceaccount backup >/dev/null
  kubectl create serviceaccount stranger >/dev/null
  kubectl create role backup --verb get --resource volumesnapshots >/dev/null
  kubectl create rolebinding backup --role backup --serviceaccount default:backup >/dev/null
  { claim raw 64Mi sandrift 'volumeMode: Block'; pod raw node2 | sed 's/volumeMounts: .*data}/volumeDevices: [{name: data, devicePath: \/disk}/'; } | apply
  await_pods raw
  inside raw "$write seek=8"
  snapshot monday raw | apply
  expect 120 true field volumesnapshot/monday .status.readyToUse
  inside raw "$write seek=32"
  snapshot tuesday raw | apply
  expect 120 true field volumesnapshot/tuesday .status.readyToUse

  expect 60 '8192+1024 32768+1024' list_blocks backup -s tuesday
  expect 60 '32768+1024' list_blocks backup -s tuesday -p monday
  [[ $(list_blocks stranger -s tuesday 2>&1) == *PermissionDenied* ]]
  echo "ok  a backup program gets the allocated and the changed blocks, and an account without rights doesn't"

  local upgrade=(helm upgrade sandrift "$chart" -n kube-system --reuse-values) certificate
  certificate=$(field snapshotmetadataservice/csi.sandrift.io .spec.caCert)
  "${upgrade[@]}" >/dev/null
  [[ $(field snapshotmetadataservice/csi.sandrift.io .spec.caCert) == "$certificate" ]]
  kubectl -n kube-system delete secret sandrift-csi-changed-blocks >/dev/null
  "${upgrade[@]}" >/dev/null
  [[ $(field snapshotmetadataservice/csi.sandrift.io .spec.caCert) != "$certificate" ]]
  expect 240 '32768+1024' list_blocks backup -s tuesday -p monday
  echo "ok  an upgrade keeps the service's certificate, and renews it once its Secret is deleted"
}

check_orders() {
  local orders order step
  local -A kinds=([o]=pvc [s]=volumesnapshot [r]=pvc [c]=pvc) # origin, snapshot, restored, clone
  mapfile -t orders < <(printf '%s\n' {o,s,r,c}{o,s,r,c}{o,s,r,c}{o,s,r,c} | grep -vE '(.).*\1')
  for order in "${orders[@]}"; do claim "o-$order" 1Mi sandrift; done | apply
  expect 300 24 count pvc '.status.phase == "Bound"'
  for order in "${orders[@]}"; do snapshot "s-$order" "o-$order"; done | apply
  expect 300 24 count volumesnapshots .status.readyToUse
  for order in "${orders[@]}"; do
    claim "r-$order" 1Mi sandrift "$(from_snapshot "s-$order")"
    claim "c-$order" 1Mi sandrift "$(from_claim "o-$order")"
  done | apply
  expect 300 72 count pvc '.status.phase == "Bound"'
  for step in 0 1 2 3; do
    for order in "${orders[@]}"; do echo "${kinds[${order:step:1}]}/${order:step:1}-$order"; done | xargs kubectl delete --wait=false >/dev/null
    expect 300 $((72 - 24 * step)) count pv,volumesnapshotcontents
    [[ $(ask /v1/volumes | jq '.volumes | length') == $((54 - 18 * step)) ]]
  done
  echo "ok  a volume, its snapshot, a restored volume and a clone are deleted in ${#orders[@]} orders"
}

check_errors() {
  { class typo 'replica: "2"'; claim typo 1Mi typo; claim huge 2Ti sandrift; claim busy 64Mi sandrift; pod busy node2; } | apply
  expect 60 yes has_event typo "parameter 'replica' is unknown here; the class may have"
  expect 60 yes has_event huge 'sandrift user quota'
  await_pods busy
  ip rule add sport 8480-8481 blackhole
  claim later 1Mi sandrift | apply
  expect 180 yes has_event later "$address:848"
  write_file busy meanwhile
  kubectl events --types Warning | grep -o 'rpc error.*' | sort -u
  ip rule delete sport 8480-8481 blackhole
  expect 300 Bound field pvc/later .status.phase
  echo "ok  events name a wrong parameter, the quota and an unreachable API; a mounted volume keeps working"
}

check_claims() {
  local began=$SECONDS number
  for number in $(seq 200); do claim "many-$number" 1Gi sandrift; done | apply
  expect 600 200 count pvc '.status.phase == "Bound" and (.metadata.name | startswith("many-"))'
  echo "    200 claims are bound after $((SECONDS - began)) s"
  expect 0 0 count events '.type == "Warning" and (.involvedObject.name | startswith("many-"))'
  echo "ok  no claim has failed on the way"
}

# The Nth writer appends numbers to the file log.N, and writes them to block N of a raw volume. It tells its node of each synced
# one. First it notes what its predecessor has left, which must never change again.
writer='
block() { dd if=/dev/raw bs=4096 skip=$1 count=1 iflag=direct 2>/dev/null | tr -d "\0"; }
n=$(($(ls /data | grep -c log) + 1))
[ $n = 1 ] || echo $(tail -n 1 /data/log.$((n - 1))) $(block $((n - 1))) >/told/found.$((n - 1))
write() {
  i=1
  while echo $i | dd $2 2>/dev/null; do echo $i >>/told/$1.$n; i=$((i + 1)); sleep 0.2; done
}
write file "of=/data/log.$n oflag=append conv=notrunc,fsync" &
write raw "of=/dev/raw bs=4096 seek=$n oflag=direct conv=sync,notrunc,fsync" &
sleep 1000000'

records_pod() { # COMMAND
  jq -n --arg command "$1" '{terminationGracePeriodSeconds: 1,
    containers: [{name: "c", image: "busybox", imagePullPolicy: "Never", command: ["sh", "-c", $command],
      volumeMounts: [{name: "file", mountPath: "/data"}, {name: "told", mountPath: "/told"}],
      volumeDevices: [{name: "raw", devicePath: "/dev/raw"}]}],
    volumes: [{name: "told", hostPath: {path: "\(env.told)"}}, ("file", "raw") as $name | {$name, persistentVolumeClaim: {claimName: $name}}]}'
}

check_cuts() {
  local round node began times=() file raw
  export told=$work/told
  mkdir "$told"
  { claim file 64Mi sandrift; claim raw 1Mi sandrift 'volumeMode: Block'; claim bystander 64Mi sandrift; } | apply
  records_pod "$writer" | jq '{apiVersion: "apps/v1", kind: "Deployment", metadata: {name: "writer"}, spec: {selector: {matchLabels: {app: "writer"}},
    template: {metadata: {labels: {app: "writer", "csi.sandrift.io/failover": "true"}}, spec: .}}}' | apply
  await 300 test -s "$told/file.1" -a -s "$told/raw.1"
  pod bystander "$(kubectl get pods -l app=writer -o 'jsonpath={.items[0].spec.nodeName}')" | apply
  await_pods bystander

  for round in $(seq "$cuts"); do
    expect 180 0 count nodes '.metadata.name != "control" and (.spec.taints | length) > 0 and .metadata.name != "'"${node:-}"'"'
    sleep "$((1 + RANDOM % 3)).$((RANDOM % 10))"
    node=$(kubectl get pods -l app=writer -o 'jsonpath={.items[0].spec.nodeName}')
    ip link set "$node" nomaster
    began=$SECONDS
    await 240 test -s "$told/file.$((round + 1))" -a -s "$told/raw.$((round + 1))"
    times+=($((SECONDS - began)))
    ip link set "$node" master network
    echo "    cut $round: the pod has left $node, and writes again after ${times[-1]} s"
  done

  write_file bystander alive
  echo "ok  a pod that hasn't opted in stays on its node, and its volume works again"
  kubectl delete deployment writer >/dev/null
  expect 300 1 count volumeattachments
  expect 180 0 count nodes '.metadata.name != "control" and (.spec.taints | length) > 0'
  echo "ok  every node has cleaned up, and takes pods again"
  records_pod 'sleep 1000000' | jq '{apiVersion: "v1", kind: "Pod", metadata: {name: "reader"}, spec: .}' | apply
  await_pods reader
  for round in $(seq "$cuts"); do
    read -r file raw <"$told/found.$round"
    ((file >= $(tail -n 1 "$told/file.$round") && raw >= $(tail -n 1 "$told/raw.$round"))) ||
      { echo "kubernetes: a synced record of pod $round is lost" >&2; exit 1; }
    expect 0 "$(seq "$file"; echo "$raw")" inside reader "cat /data/log.$round; dd if=/dev/raw bs=4096 skip=$round count=1 2>/dev/null | tr -d '\0'"
  done
  echo "ok  $cuts cuts: all $(cat "$told"/{file,raw}.* | wc -l) synced records are there, and none has landed after its fence"
  echo "    the pod wrote again after $(printf '%s\n' "${times[@]}" | sort -n | sed -n '1p;$p' | paste -sd-) s; the median is $(printf '%s\n' "${times[@]}" | median) s"
}
