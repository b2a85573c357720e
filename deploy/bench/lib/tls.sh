# Sourced by servers.sh. Defines
#   use_tls   has all servers that are started from now on use TLS between them, with the kind of keys that "cluster init" makes:
#             P-256, signed by an authority of the cluster. TLS=off in the environment leaves it out, to show what it costs.
# Wants $work, and needs openssl.

use_tls() {
  [[ ${TLS:-on} != off ]] || return 0
  local request=(openssl req -x509 -days 2 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256)
  (
    umask 077
    "${request[@]}" -subj /CN=authority -keyout "$work/peer-authority.key" -out "$work/peer-authority.pem" &&
      "${request[@]}" -subj /CN=server -keyout "$work/peer.key" -out "$work/peer.pem" -addext basicConstraints=CA:FALSE \
        -CA "$work/peer-authority.pem" -CAkey "$work/peer-authority.key"
  ) 2>/dev/null || { echo "${0##*/}: can't make certificates; apt-get install openssl (3.0 or later)" >&2; exit 1; }
  export SANDRIFT_PEER_TLS_CERTIFICATE=$work/peer.pem SANDRIFT_PEER_TLS_KEY=$work/peer.key \
    SANDRIFT_PEER_TLS_AUTHORITY=$work/peer-authority.pem
}
