# Sourced by kubernetes, as the first process of new mount, network, PID, UTS, IPC and cgroup namespaces. Defines
#   isolate             keeps kubelet from changing this machine, and makes the network
#   start_kubernetes    starts etcd, the API server, the controllers and the scheduler
#   add_node NAME N     starts containerd and kubelet in namespaces of their own, at 10.0.N.1, with a link called NAME
#   on NODE COMMAND...  runs a command on a node; it is also called on_node, because guests.sh has another "on"
# For a second cluster, give these functions another $work, $KUBECONFIG and $context, and an $address such as 10.1.0.1.

address=10.0.0.1 # also the address of the service "kubernetes", so no kube-proxy is needed
context=bench

# Kubelet insists on three kernel settings, and would change them. It gets files with these values instead.
protect_kernel() {
  local setting
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
    echo "${setting#*=}" >"/run/${setting//\//.}"
    mount --bind "/run/${setting//\//.}" "/proc/sys/${setting%=*}"
  done
}

# Loop devices outlive the namespaces, and a mount can't end while its disk waits.
release_disks() {
  local file
  for file in $(grep -ls '^/var/lib/kubelet/plugins/kubernetes.io/csi/' /sys/block/loop*/loop/backing_file); do
    losetup --detach "/dev/$(cut -d/ -f4 <<<"$file")" || true
  done
  for file in "$work"/*/pid; do
    on_node "$(basename "${file%/pid}")" bash -c 'kill -9 $(cat /run/iscsi/class/iscsi_session/*/pid); kill -9 -1' || true
  done
}

isolate() {
  endings+=(release_disks)
  mount --bind "$cache" "$cache"
  mount -t tmpfs run /run
  mount -t sysfs -o ro sysfs /sys
  mount -t cgroup2 cgroups /sys/fs/cgroup
  mount -o remount,bind,ro /
  ip link set lo up
  ip link add network up type bridge
  ip address add "$address/16" dev network
  unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
  export HOME=$work TMPDIR=$work KUBECONFIG=$work/kubeconfig KUBE_FEATURE_WatchListClient=false
  export SANDRIFT_JAVA_OPTS="${SANDRIFT_JAVA_OPTS:-} -XX:-UseContainerSupport -XX:-UsePerfData -Djava.io.tmpdir=$work"
}

start_kubernetes() {
  local token etcd=http://127.${address#*.}
  token=$(openssl rand -hex 16)
  openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
  echo "$token,admin,1,system:masters" >"$work/tokens"
  jq -n --arg authority "$work/tls/apiserver.crt" --arg server "https://$address" --arg token "$token" --arg name "$context" \
    '{"current-context": $name, contexts: [{$name, context: {cluster: $name, user: $name}}], users: [{$name, user: {$token}}],
      clusters: [{$name, cluster: {$server, "certificate-authority": $authority}}]}' | install -m 600 /dev/stdin "$KUBECONFIG"
  run etcd etcd --data-dir "/run/etcd-$context" --listen-client-urls "$etcd:2379" --advertise-client-urls "$etcd:2379" --listen-peer-urls "$etcd:2380"
  run apiserver kube-apiserver --etcd-servers "$etcd:2379" --cert-dir "$work/tls" --{bind,advertise}-address=$address --secure-port 443 \
    --service-cluster-ip-range "${address%.*}.0/24" --token-auth-file "$work/tokens" --authorization-mode RBAC --allow-privileged \
    --service-account-issuer bench --service-account-key-file "$work/accounts.key" \
    --service-account-signing-key-file "$work/accounts.key" --kubelet-preferred-address-types InternalIP
  curl -fsk -o /dev/null --retry 300 --retry-delay 2 --retry-all-errors -H "Authorization: Bearer $token" "https://$address/readyz"
  run controllers kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --root-ca-file "$work/tls/apiserver.crt"
  run scheduler kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
}

on_node() { nsenter --target "$(<"$work/$1/pid")" --mount --net --uts --pid "${@:2}"; }
on() { on_node "$@"; }

copy_images() { # FROM TO; of containerd's files, only the databases change
  cp -al "$1" "$2"
  (cd "$1" && cp --remove-destination --parents ./*/*.db "$2")
}

add_node() {
  local home=$work/$1 net=${address%.*.*}.$2 image
  mkdir -p "$home"/{lib/kubelet,log,cni,sbin}
  cp "$root/deploy/bench/lib/k8s/iscsiadm" "$home/sbin"
  ln -s iscsiadm "$home/sbin/iscsid"
  [[ ! -e $work/images ]] || copy_images "$work/images" "$home/lib/containerd"
  cat >"$home/containerd.toml" <<END
version = 2
[plugins."io.containerd.internal.v1.opt"]
path = "/run/opt"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/busybox:latest"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$home/cni"}
END
  jq -n --arg net "$net" --arg gw $address '{cniVersion: "0.4.0", name: "pods", type: "bridge", bridge: "pods",
    ipam: {type: "host-local", subnet: ($gw | sub("1$"; "0/16")), rangeStart: "\($net).2", rangeEnd: "\($net).250",
      routes: [{dst: "0.0.0.0/0", $gw}]}}' >"$home/cni/pods.conf"
  jq -n '{apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration", protectKernelDefaults: true,
    cgroupsPerQOS: false, enforceNodeAllocatable: [], localStorageCapacityIsolation: false, makeIPTablesUtilChains: false,
    oomScoreAdj: 0, failSwapOn: false, featureGates: {KubeletInUserNamespace: true}, imageGCHighThresholdPercent: 100,
    evictionHard: {"memory.available": "1Mi"}, resolvConf: "", volumePluginDir: "/run/volume-plugins",
    authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}, authorization: {mode: "AlwaysAllow"}}' >"$home/kubelet.json"
  ip netns add "$1"
  ip link add "$1" up master network type veth peer name eth0 netns "$1"
  ip -n "$1" -batch - <<END
link set lo up
link add pods up type bridge
link set eth0 up master pods
address add $net.1/16 dev pods
route add default via $address
END
  run "$1-containerd" nsenter --net="/run/netns/$1" unshare --uts --pid --kill-child --mount-proc bash -ec "hostname $1
    mount -t tmpfs run /run; mount --bind $home/lib /var/lib; mount --bind $home/log /var/log; mount --bind $home/sbin /usr/local/sbin
    $(declare -f protect_kernel); protect_kernel
    mount --make-rshared /; mkdir -p /run/iscsi/class/{iscsi_session,iscsi_connection,block}
    containerd --config $home/containerd.toml & wait"
  await 300 pgrep -P "${pids[-1]}" -x bash
  pgrep -P "${pids[-1]}" -x bash >"$home/pid"
  await 300 on_node "$1" ctr version
  if [[ ! -e $work/images ]]; then
    for image in "$cache"/*.tar; do on_node "$1" ctr -n k8s.io images import "$image" >/dev/null; done
    copy_images "$home/lib/containerd" "$work/images"
  fi
  run "$1-iscsid" on_node "$1" /usr/local/sbin/iscsid
  run "$1-kubelet" on_node "$1" kubelet --config "$home/kubelet.json" --kubeconfig "$KUBECONFIG" --node-ip "$net.1"
}
