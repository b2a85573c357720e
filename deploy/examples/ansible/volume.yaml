# The tasks of sandrift.yaml for one volume of one host.

- name: Prepare {{ volume.name }} in the cluster
  delegate_to: "{{ groups.sandrift_servers | first }}"
  block:
    - name: Look for the volume
      ansible.builtin.command: sandrift volume show {{ volume.name }} -o json
      register: shown
      changed_when: false
      failed_when: shown.rc not in [0, 3]

    - name: Create the volume
      ansible.builtin.command: sandrift volume create {{ volume.name }} --size {{ volume.gib }}GiB
      when: shown.rc == 3
      changed_when: true

    - name: Grow the volume
      ansible.builtin.command: sandrift volume resize {{ volume.name }} --size {{ volume.gib }}GiB
      when: shown.rc == 0 and (shown.stdout | from_json).sizeBytes < volume.gib | int * 1024 ** 3
      changed_when: true

- name: Find out whether the host has attached it
  ansible.builtin.command: systemctl is-enabled sandrift-volume-{{ volume.name }}.service
  register: unit
  changed_when: false
  failed_when: false

- name: Make a token for the host
  ansible.builtin.command: sandrift attachment token {{ volume.name }}
  delegate_to: "{{ groups.sandrift_servers | first }}"
  when: unit.rc != 0
  register: token
  changed_when: true
  failed_when: false
  no_log: true

- name: Show why there is no token
  ansible.builtin.fail:
    msg: "{{ token.stderr }}"
  when: token is not skipped and token.rc != 0

# A repeat needs no token. It mounts the volume if need be, and grows its file system.
- name: Attach and mount the volume
  ansible.builtin.command:
    cmd: sandrift host attach {{ volume.name if token is skipped else '-' }} --format {{ volume.format }} --mount {{ volume.mount | quote }} -o json
    stdin: "{{ token.stdout | default(omit) }}"
  register: attach
  changed_when: attach.rc == 0 and (attach.stdout | from_json).changed
  failed_when: false
  no_log: true

- name: Show why attaching has failed
  ansible.builtin.fail:
    msg: "{{ attach.stderr }}"
  when: attach.rc != 0
