# An inventory for sandrift.yaml. The names of the servers here become their names in the cluster.
all:
  vars:
    # On the machine that runs Ansible.
    sandrift_package: ../../target/release/sandrift_0.8.0_all.deb

sandrift_servers:
  vars:
    # An unused address in the servers' network.
    sandrift_group_portal: 192.0.2.100
    # These devices are formatted without a question, if they are blank. A server may have a list of its own.
    sandrift_disks: [/dev/sdb, /dev/sdc]
    sandrift_encrypt: false
  hosts:
    a: {ansible_host: 192.0.2.11, sandrift_address: 192.0.2.11}
    b: {ansible_host: 192.0.2.12, sandrift_address: 192.0.2.12}
    c: {ansible_host: 192.0.2.13, sandrift_address: 192.0.2.13}

sandrift_hosts:
  hosts:
    host:
      ansible_host: 192.0.2.21
      sandrift_volumes:
        - {name: demo, gib: 100, format: ext4, mount: /mnt/demo}
