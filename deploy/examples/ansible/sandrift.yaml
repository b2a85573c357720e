# Installs Sandrift on Debian machines, forms a cluster, and mounts volumes on hosts. docs/tasks/automation.md explains it.
#
#   ansible-playbook -i inventory.yaml sandrift.yaml
#
# It only adds: machines, disks and volumes that leave the inventory stay as they are.
# Tokens travel on standard input, in tasks with no_log. That also hides a task's errors, so the next task shows them.

- name: Install Sandrift
  hosts: sandrift_servers:sandrift_hosts
  become: true
  gather_facts: false
  any_errors_fatal: true
  tags: install
  tasks:
    - name: Install the programs for disks and for iSCSI
      ansible.builtin.apt:
        name: "{{ (for_servers if 'sandrift_servers' in group_names else []) + (for_hosts if 'sandrift_hosts' in group_names else []) }}"
        cache_valid_time: 3600
      vars:
        for_servers: [cryptsetup, dmsetup, smartmontools, xfsprogs]
        for_hosts: [e2fsprogs, open-iscsi, xfsprogs]

    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ sandrift_package }}"
        dest: /var/cache/sandrift.deb
        mode: "0644"

    - name: Install the package
      ansible.builtin.apt:
        deb: /var/cache/sandrift.deb

- name: Form the cluster
  hosts: sandrift_servers
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    options: >-
      --name {{ inventory_hostname_short }} --address {{ sandrift_address }}
      --disks {{ sandrift_disks | join(',') | quote }} {{ '--encrypt' if sandrift_encrypt | bool else '' }} --yes
    first: "{{ groups.sandrift_servers | first }}"
    all_disks: "{{ (disk_list.stdout | from_json).disks if disk_list.rc == 0 else [] }}"
    own_disks: "{{ all_disks | selectattr('server', 'eq', inventory_hostname_short) | rejectattr('name', 'eq', 'data-dir') | list }}"
    is_complete: "{{ own_disks | length >= sandrift_disks | length }}"
  tasks:
    - name: Find out whether the machine is in a cluster
      ansible.builtin.stat:
        path: /var/lib/sandrift-cluster/authority.key
        get_checksum: false
      register: key

    # This fails unless every server has answered. Otherwise a reinstalled machine might start a second cluster.
    - name: Find the members
      ansible.builtin.set_fact:
        members: "{{ groups.sandrift_servers | map('extract', hostvars) | selectattr('key.stat.exists', 'eq', true) | map(attribute='inventory_hostname') | list }}"

    - name: List the disks, if the server runs
      ansible.builtin.command: sandrift disk list -o json
      register: disk_list
      changed_when: false
      failed_when: false

    # A repeat of init or join finishes an interrupted one, starts stopped units, and adds the disks that are missing.
    - name: Start the cluster
      ansible.builtin.command: sandrift cluster init --group-portal {{ sandrift_group_portal }} {{ options }}
      when: inventory_hostname == first and members in [[], [first]] and not is_complete
      register: init
      changed_when: true

    - name: Join the cluster
      when: init is skipped and not is_complete
      block:
        - name: Make a token for the machine
          ansible.builtin.command: sandrift cluster token
          delegate_to: "{{ members | first | default(first) }}"
          register: token
          changed_when: true
          failed_when: false
          no_log: true

        - name: Show why there is no token
          ansible.builtin.fail:
            msg: "{{ token.stderr }}"
          when: token.rc != 0

        - name: Join
          ansible.builtin.command:
            cmd: sandrift cluster join - {{ options }}
            stdin: "{{ token.stdout }}"
          throttle: 1
          register: join
          changed_when: true
          failed_when: false
          no_log: true

        - name: Show why the join has failed
          ansible.builtin.fail:
            msg: "{{ join.stderr }}"
          when: join.rc != 0

- name: Create and mount the volumes
  hosts: sandrift_hosts
  become: true
  gather_facts: false
  tasks:
    - name: Set up each volume
      ansible.builtin.include_tasks: volume.yaml
      loop: "{{ sandrift_volumes }}"
      loop_control:
        loop_var: volume
