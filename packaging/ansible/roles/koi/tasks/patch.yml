# One node. A failure ends the playbook. Until koinode is back on the node, that also leaves it drained.

- name: Drain the node
  ansible.builtin.command:
    argv: [koi, drain, "{{ koi_node.name }}", --reason, patching, -t, "{{ koi_patch_wait }}", -f, "{{ koi_conf }}"]
  changed_when: true
  when: koi_node.runner and not koi_node.drained

# An update may restart a service, or koinode.
- name: Wait until the cluster can do without the node
  ansible.builtin.command:
    argv: [koi, simulate, --kill, "{{ koi_node.name }}", --check, --wait, "{{ koi_patch_wait }}", -f, "{{ koi_conf }}"]
  changed_when: false

- name: Install the updates
  ansible.builtin.include_tasks: "{{ koi_update_tasks }}"

# Another node may have failed meanwhile.
- name: Check again that the node can be rebooted
  ansible.builtin.command:
    argv: [koi, simulate, --kill, "{{ koi_node.name }}", --check, --wait, "{{ koi_patch_wait }}", -f, "{{ koi_conf }}"]
  changed_when: false

- name: Reboot the node
  ansible.builtin.include_tasks: "{{ koi_reboot_tasks }}"
  when: not ansible_check_mode

- name: Wait until the node is back in a cluster with a quorum
  ansible.builtin.command:
    argv: [koi, simulate, --all, -f, "{{ koi_conf }}"]
  changed_when: false
  register: koi_return
  until: koi_return.rc == 0
  retries: 120
  delay: 2

- name: Undrain the node
  ansible.builtin.command:
    argv: [koi, undrain, "{{ koi_node.name }}", -t, "{{ koi_patch_wait }}", -f, "{{ koi_conf }}"]
  changed_when: true
  when: koi_node.runner and not koi_node.drained

- name: Wait until the cluster is healthy
  ansible.builtin.command:
    argv: [koi, status, --wait, "{{ koi_patch_wait }}", -f, "{{ koi_conf }}"]
  changed_when: false
