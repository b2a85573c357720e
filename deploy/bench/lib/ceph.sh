# Sourced behind tgt.sh by the benchmarks that measure Ceph beside Sandrift. Defines
#   start_ceph MIB   starts a monitor and three OSDs on loopback, with BlueStore on files, and makes an image of that size with
#                    two copies. tgt serves it. Sets tgt_url, and ceph_pids to all these processes.

command -v ceph-osd >/dev/null || { echo "${0##*/}: Ceph is missing; apt-get install ceph-mon ceph-osd ceph-common tgt-rbd" >&2; exit 1; }

configure_ceph() { # configure_ceph DIRECTORY CLUSTER_ID MONITOR
  echo '[global]'
  printf '%s = %s\n' fsid "$2" mon_host "$3" public_addr 127.0.0.1 cluster_addr 127.0.0.1 ms_bind_msgr1 false \
    run_dir "$1" crash_dir "$1" mon_data "$1/monitor" osd_data "$1/osd-\$id" admin_socket '' log_file '' mon_cluster_log_file '' \
    osd_crush_chooseleaf_type 0 osd_pool_default_size 2 osd_pool_default_pg_autoscale_mode off mon_data_avail_crit 1 \
    bluestore_block_size 6G rbd_cache false
  printf 'auth_%s_required = none\n' cluster service client
  printf 'debug_%s = 0/0\n' ms osd bluestore rocksdb # even logging to memory slows it down
  printf '[osd]\nadmin_socket = %s\n' "$1/osd-\$id.socket" # without one, 'ceph tell' is never answered
}

start_ceph() {
  local home=$work/ceph cluster monitor="[v2:127.0.0.1:$((20000 + RANDOM % 10000))]" first=${#pids[@]} osd id
  cluster=$(</proc/sys/kernel/random/uuid)
  mkdir -p "$home"/{monitor,osd-0,osd-1,osd-2}
  export CEPH_CONF=$home/ceph.conf
  configure_ceph "$home" "$cluster" "$monitor" >"$CEPH_CONF"
  {
    monmaptool --create --fsid "$cluster" --addv only "$monitor" "$home/map"
    ceph-mon --id only --mkfs --monmap "$home/map"
    ceph-mon --id only --foreground &
    pids+=($!)
    for osd in 0 1 2; do
      id=$(</proc/sys/kernel/random/uuid)
      timeout 90 ceph osd new "$id"
      ceph-osd --id $osd --mkfs --osd-uuid "$id"
      ceph-osd --id $osd --foreground &
      pids+=($!)
    done
    timeout 90 ceph osd pool create rbd 32
    timeout 180 rbd create bench --size "$1"
  } >>"$work/ceph.log" 2>&1
  serve_by_tgt --bstype rbd --backing-store rbd/bench --bsopts "conf=$CEPH_CONF"
  ceph_pids=${pids[*]:first}
}
