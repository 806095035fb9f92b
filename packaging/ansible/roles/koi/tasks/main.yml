- name: Find the members
  ansible.builtin.import_tasks: members.yml

- name: Install koi
  ansible.builtin.import_tasks: install.yml
  when: koi_deb | length > 0 or koi_rpm | length > 0

- name: Let the nodes talk through firewalld
  ansible.builtin.import_tasks: firewalld.yml
  when: koi_firewalld | bool

- name: Form the cluster
  ansible.builtin.import_tasks: cluster.yml

# In check mode there may be no cluster to ask.
- name: Apply the definition
  ansible.builtin.import_tasks: definition.yml
  when:
    - koi_definition | length > 0
    - koi_members | length > 0 or not ansible_check_mode

- name: Wait until the cluster is healthy
  ansible.builtin.command:
    argv: [koi, status, --wait, "{{ koi_wait }}", -f, "{{ koi_conf }}"]
  changed_when: false
  run_once: true
  when: koi_wait | string | length > 0 and not ansible_check_mode
