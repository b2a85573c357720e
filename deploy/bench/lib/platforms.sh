# Sourced after servers.sh by the tests of the platforms' drivers, which need openssl and curl. Defines
#   start_cluster ADDRESS   starts two servers there, which keep two copies and serve their admin APIs with TLS at $admins
#   add_platform NAME       writes the token of a user with the prefix NAME- to $work/NAME.token
#   ask PATH OPTION...      asks the admin API, as its administrator
#   run NAME COMMAND...     starts a program, whose output goes to $work/NAME.log
# The authority of the servers' certificate is $work/authority.pem, and $work/chap-key is a key for the CSI driver.

run() { "${@:2}" >"$work/$1.log" 2>&1 & pids+=($!); }
not() { ! "$@"; }
new_secret() { head -c 32 /dev/urandom | base64 | install -m 600 /dev/stdin "$1"; }

start_cluster() {
  local number=0 server
  new_secret "$work/admin.token"
  new_secret "$work/chap-key"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench -addext "subjectAltName=IP:$1" \
    -keyout "$work/admin.key" -out "$work/authority.pem" 2>/dev/null
  for server in one two; do
    disks=0 start $server --portals "$1:326$number" --admin-address "$1:848$number" --admin-allow-remote true \
      --admin-token-file "$work/admin.token" --admin-tls-certificate "$work/authority.pem" --admin-tls-key "$work/admin.key"
    number=$((number + 1))
  done
  admins=https://$1:8480,https://$1:8481
}

ask() {
  curl -fsS --noproxy '*' --cacert "$work/authority.pem" -H "Authorization: Bearer $(<"$work/admin.token")" \
    -H 'Content-Type: application/json' "${admins%%,*}$1" "${@:2}"
}

add_platform() {
  "$sandrift" user create "$1" --role admin --prefix "$1-" --quota 1TiB -o json --admin "${admins%%,*}" \
    --admin-ca "$work/authority.pem" --token-file "$work/admin.token" | jq -r .token | install -m 600 /dev/stdin "$work/$1.token"
}
