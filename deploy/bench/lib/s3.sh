# Sourced after servers.sh by the scripts that need an S3 server: SeaweedFS on loopback, with the bucket "bench". Defines
#   start_s3, stop_s3       its data stay; $s3 is its URL, and $weed its process
#   s3_with_tls             makes the next start use TLS, with the authority $work/ca.pem
#   s3_for_any_clock        makes the next start check no signatures, which are valid for only 15 minutes
#   s3_far_away MS          changes $s3 to a link on which each answer comes that late
#   s3_request PATH CURL-OPTION...      a signed request
#   s3_shell COMMAND...     runs commands of weed's shell

export AWS_ACCESS_KEY_ID=bench AWS_SECRET_ACCESS_KEY=only-for-this-run
s3_port=$((10000 + RANDOM % 9000))
s3=http://127.0.0.1:$s3_port s3_options=()

s3_with_tls() {
  local new=(openssl req -x509 -newkey rsa:2048 -nodes -days 1)
  "${new[@]}" -subj /CN=authority -keyout "$work/ca.key" -out "$work/ca.pem" 2>/dev/null
  "${new[@]}" -subj /CN=s3 -CA "$work/ca.pem" -CAkey "$work/ca.key" -addext subjectAltName=IP:127.0.0.1 \
    -addext basicConstraints=CA:FALSE -keyout "$work/s3.key" -out "$work/s3.pem" 2>/dev/null
  s3=https://127.0.0.1:$s3_port s3_options=(-s3.cert.file="$work/s3.pem" -s3.key.file="$work/s3.key")
}

s3_for_any_clock() { s3_access=-s3.iam=false; }

s3_shell() { printf '%s\n' "$@" | weed shell -master="127.0.0.1:$((s3_port + 1))" >>"$work/weed.out" 2>&1; }

s3_request() {
  local request=(curl -fsS --aws-sigv4 aws:amz:us-east-1:s3 -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" "$s3/$1")
  [[ $s3 == http:* ]] || request+=(--cacert "$work/ca.pem")
  "${request[@]}" -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "${@:2}"
}
has_bucket() { s3_request bench -I || s3_request bench -X PUT; }
takes_object() { s3_request bench/probe -X PUT -d x && s3_request bench/probe -X DELETE; }

start_s3() {
  command -v weed >/dev/null || { echo "${0##*/}: weed is missing; conda-forge has it in seaweedfs" >&2; exit 1; }
  local is_new=false
  [[ -d $work/s3 ]] || { mkdir "$work/s3" && is_new=true; }
  jq -n '{identities: [{name: "bench", actions: ["Admin", "Read", "Write", "List"],
    credentials: [{accessKey: env.AWS_ACCESS_KEY_ID, secretKey: env.AWS_SECRET_ACCESS_KEY}]}]}' >"$work/s3.json"
  (cd "$work/s3" && exec env -u AWS_ACCESS_KEY_ID -u AWS_SECRET_ACCESS_KEY weed server -dir=. -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=1024 -volume.max=100 \
    -volume.preStopSeconds=0 -master.port=$((s3_port + 1)) -volume.port=$((s3_port + 2)) -filer.port=$((s3_port + 3)) \
    -s3 -s3.port=$s3_port -s3.port.iceberg=0 "${s3_access:--s3.config=$work/s3.json}" "${s3_options[@]}") >>"$work/weed.out" 2>&1 &
  weed=$!
  pids+=("$weed")
  await 90 has_bucket
  # A new SeaweedFS takes one object at once, but holds back the next until it has run for 15 s. "backup target add" doesn't wait so long.
  if $is_new; then await 30 takes_object && await 30 takes_object; fi
}

s3_far_away() {
  python3 - $((s3_port + 4)) "$s3_port" "$1" <<'PYTHON' &
import queue, socket, sys, threading, time
def start(*work): threading.Thread(target=work[0], args=work[1:], daemon=True).start()
def receive(source, line, delay):
    try:
        while data := source.recv(1 << 20): line.put((time.monotonic() + delay, data))
    except OSError: pass
    line.put((0, b""))
def send(line, sink):
    try:
        while (item := line.get())[1]: time.sleep(max(0, item[0] - time.monotonic())); sink.sendall(item[1])
        sink.shutdown(socket.SHUT_WR)
    except OSError: pass
listener = socket.create_server(("127.0.0.1", int(sys.argv[1])), backlog=256)
while True:
    near, far = listener.accept()[0], socket.create_connection(("127.0.0.1", int(sys.argv[2])))
    for source, sink, delay in (near, far, 0), (far, near, int(sys.argv[3]) / 1000):
        sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        line = queue.Queue()
        start(receive, source, line, delay); start(send, line, sink)
PYTHON
  pids+=($!)
  s3=${s3%:*}:$((s3_port + 4))
  await 10 has_bucket
}

stop_s3() { kill -9 "$weed" && wait "$weed" 2>/dev/null || true; }
