# shellcheck shell=bash
# Sourced by proofs/kubelet, after cluster.sh, guests.sh and manual.sh. A site, east or west, has Sandrift's servers, a Kubernetes
# control plane, a native node for the CSI controller, and the emulated node SITE-node. Defines
#   make_node_image             makes the emulated nodes' disk, with containerd, kubelet and the container images
#   start_site                  starts all of the site, and installs the driver as the tutorial says
#   start_server, kill_server SERVER
#   at SITE COMMAND...          runs a command with that site's kubectl and sandrift
#   follow PAGE HEADING [SED]   runs the commands of a section of the manual, as the sed script leaves them

# A server's name ends with the last part of its address. The east's addresses are the tutorial's.
declare -A servers=([east]='east-11 east-12' [west]=west-21)
declare -A planes=([east]=10.0.0.1 [west]=10.1.0.1) group_portals=([east]=192.0.2.100 [west]=192.0.2.101)
declare -A zookeepers=([east]=2181 [west]=2182)
number=([east-node]=31 [west-node]=32) clock_rate=0.25 await_pause=3

list_servers() { sed -E "s,[a-z]+-([0-9]+),$1,g; s/ /,/g" <<<"${servers[$site]}"; } # each as $1, in which \1 is its number

at() {
  local other=east first=${servers[$1]%% *}
  [[ $1 == west ]] || other=west
  site=$1 KUBECONFIG=$work/$1/kubeconfig:$work/$other/kubeconfig SANDRIFT_ADMIN=https://192.0.2.${first#*-}:8480 \
    SANDRIFT_ADMIN_CA=$work/$1/authority.pem SANDRIFT_TOKEN_FILE=$work/$1/admin.token "${@:2}"
}

# ---- The manual

follow() (
  local commands line
  mapfile -d '' commands < <(commands_of "$root/docs/$1" "$2" | sed -zE "${3:-}")
  ((${#commands[@]}))
  say "--  $1: $2"
  for line in "${commands[@]}"; do
    say "    ${line%%$'\n'*}"
    [[ ! $line =~ ^(east|west)# ]] || site=${BASH_REMATCH[1]}
    if [[ $line == *'mirror demote'* ]]; then # The manual says to repeat it.
      await_pause=30 await 1800 at "$site" eval "${line#* }"
    else
      at "$site" eval "${line#* }" </dev/null
    fi
  done
)

# ---- Sandrift

start_server() {
  local site=${1%-*} own=192.0.2.${1#*-}
  setsid nsenter --net="/run/netns/$1" sandrift server --server-id "$1" --data-dir "$work/$1" --zookeeper-connect "$host:${zookeepers[$site]}" \
    --zookeeper-insecure --peer-insecure --portals "$own:3260" --peer-address "$own:3261" --portals-group "${group_portals[$site]}:3260" \
    --admin-address "$own:8480" --admin-allow-remote true --admin-token-file "$work/$site/admin.token" \
    --admin-tls-certificate "$work/$site/authority.pem" --admin-tls-key "$work/$site/admin.key" &>>"$work/$1.log" &
  echo $! >"$work/$1.pid"
  disown
}
kill_server() { kill -KILL "$(<"$work/$1.pid")"; }

ask() { # PATH FILTER: asks the site's first server that answers
  local server
  for server in ${servers[$site]}; do
    curl -fs -m 30 --cacert "$SANDRIFT_ADMIN_CA" --oauth2-bearer "$(<"$SANDRIFT_TOKEN_FILE")" "https://192.0.2.${server#*-}:8480/v1/$1" |
      jq -er "$2" && return
  done
}
has_all_servers() { ask cluster "[.servers[] | select(.health == \"ok\")] | length == $(wc -w <<<"${servers[$site]}")"; }

start_sandrift() {
  local server
  new_secret "$work/$site/admin.token"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$site" -keyout "$work/$site/admin.key" \
    -addext "subjectAltName=$(list_servers 'IP:192.0.2.\1')" -out "$SANDRIFT_ADMIN_CA" 2>/dev/null
  run "$site-zookeeper" java -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:-UseContainerSupport -Dzookeeper.admin.enableServer=false \
    -Dlogback.configurationFile=sandrift-logging.xml -cp "$work/release/lib/*" \
    org.apache.zookeeper.server.ZooKeeperServerMain "${zookeepers[$site]}" "$work/$site/zookeeper" 2000
  await 120 socat -u /dev/null "tcp:$host:${zookeepers[$site]}"
  for server in ${servers[$site]}; do
    ip netns add "$server"
    ip link add "$server" up master switch type veth peer name eth0 netns "$server"
    ip -n "$server" -batch - <<END
link set lo up
link set eth0 up
address add 192.0.2.${server#*-}/24 dev eth0
route add default via $host
END
    start_server "$server"
  done
}

# ---- Kubernetes

make_node_image() {
  mkdir "$work/files"
  block "$root/docs/tasks/mounting.md" 'vendor "SANDRIFT"' | sed -n '/^devices/,$p' >"$work/files/sandrift.conf"
  cat >"$work/files/config.toml" <<'END'
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/sqlite:3"
disable_apparmor = true
cni = {bin_dir = "/usr/lib/cni"}
containerd.runtimes.runc = {runtime_type = "io.containerd.runc.v2", options = {SystemdCgroup = true}}
END
  jq -n '{cniVersion: "0.4.0", name: "pods", type: "ptp", ipam: {type: "host-local", subnet: "10.2.0.0/24"}}' >"$work/files/pods.conf"
  jq -n '{apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration", cgroupDriver: "systemd",
    makeIPTablesUtilChains: false, resolvConf: "", nodeLeaseDurationSeconds: 20, nodeStatusUpdateFrequency: "5s",
    authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}, authorization: {mode: "AlwaysAllow"}}' >"$work/files/kubelet.json"
  cat >"$work/files/kubelet.service" <<'END'
[Unit]
Wants=network-online.target
After=network-online.target
[Service]
ExecStart=/usr/local/bin/kubelet --config /root/kubelet.json --kubeconfig /root/kubeconfig --housekeeping-interval 60s
Restart=always
RestartSec=10
[Install]
WantedBy=multi-user.target
END
  # The images are imported here, because that takes an emulated machine minutes.
  prepare_image "$cache/kubelet.disk" "$work"/files/* "$(command -v kubelet)" "$images"/{driver,busybox}.tar "$images/guest/sqlite.tar" <<END
cd /root
mv kubelet /usr/local/bin
mv kubelet.service /etc/systemd/system
install -D -t /etc/multipath/conf.d sandrift.conf
install -D -t /etc/cni/net.d pods.conf
for file in /etc/systemd/network/*; do echo Gateway=$host >>\$file; done
echo 'disabled_plugins = ["cri"]' >/etc/containerd/config.toml
containerd &
timeout 120 sh -c 'until ctr version; do sleep 1; done'
for image in *.tar; do ctr -n k8s.io images import \$image; done
kill \$!
wait
rm -r ./*.tar /run/containerd
mv config.toml /etc/containerd
# The boot does less, because emulation makes it slow.
echo virtio_net >/etc/modules-load.d/network.conf
systemctl mask systemd-logind.service e2scrub_reap.service ldconfig.service systemd-sysusers.service \
  systemd-journal-catalog-update.service systemd-binfmt.service modprobe@.service
sed 's/^ExecStart=.*/ExecStart=udevadm trigger --action add --subsystem-match net/' /lib/systemd/system/systemd-udev-trigger.service \
  >/etc/systemd/system/systemd-udev-trigger.service
END
}

# The functions of cluster.sh keep their files in $work, and take their images from $cache.
in_plane() { work=$work/$site cache=$images KUBECONFIG=${KUBECONFIG%:*} context=$site address=${planes[$site]} "$@"; }

has_driver() { kubectl get csinode "$1" -o json | jq -e '.spec.drivers[0].name == "csi.sandrift.io"'; }

install_driver() (
  cd "$work/$site" || exit
  ln -s "$chart" .
  # No registry runs here: the nodes have the image already, under the name that "docker load" gives it.
  follow tutorials/kubernetes-csi.md Install "/^. (docker|kubectl apply|sandrift volume list) /d
    s,REGISTRY,docker.io/library,; s,SIDECARS,localhost,; s|https://192.0.2.11:8480,https://192.0.2.12:8480|$(list_servers 'https://192.0.2.\1:8480')|"
  kubectl create -f - <<'END'
{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "multipath"}, "provisioner": "csi.sandrift.io",
  "allowVolumeExpansion": true, "parameters": {"multipath": "true", "csi.storage.k8s.io/fstype": "xfs"}}
END
)

# The only changes to the chart. They save processor time: one controller without elections on the native node, and the node
# plugin only on the emulated one, with a Java that starts sooner.
adapt_chart() {
  kubectl -n kube-system patch deployment sandrift-csi-controller --type json -p "$(jq -n --arg node "$site-control" '[
    {path: "/spec/replicas", value: 1}, {path: "/spec/template/spec/nodeSelector", value: {"kubernetes.io/hostname": $node}},
    {path: "/spec/template/spec/tolerations", value: [{operator: "Exists"}]},
    {path: "/spec/template/spec/containers/\(1, 2, 3)/args/-", value: "--leader-election=false"}] | map(.op = "add")')"
  kubectl -n kube-system patch daemonset sandrift-csi-node -p "$(jq -n --arg node "$site-node" '{spec: {template: {spec: {
    nodeSelector: {"kubernetes.io/hostname": $node},
    containers: [{name: "driver", env: [{name: "_JAVA_OPTIONS", value: "-XX:TieredStopAtLevel=1 -Xverify:none"}]}]}}}}')"
}

start_site() {
  switch_on "$site-node" &
  local booting=$!
  mkdir "$work/$site"
  ip address replace "${planes[$site]}/16" dev network
  start_sandrift
  in_plane start_kubernetes
  await 600 has_all_servers
  install_driver
  adapt_chart
  wait $booting
  on "$site-node" "echo '$(kubectl config view --minify --flatten -o json)' >/root/kubeconfig; systemctl --quiet enable --now kubelet; sync"
  in_plane add_node "$site-control" 1
  await 600 kubectl cordon "$site-control"
  await 1800 has_driver "$site-node"
  say "ok  the $site's kubelet has registered the driver, from the release's image and chart"
}
