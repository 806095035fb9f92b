# Tasks that see a token have no_log, which also hides their errors. A second task reports those.

- name: Report a host that would be set up
  ansible.builtin.debug:
    msg: This host would {{ 'create' if inventory_hostname == koi_source else 'join' }} the cluster.
  changed_when: true
  when: ansible_check_mode and inventory_hostname not in koi_members

- name: Set up the first host
  when: koi_members | length == 0 and inventory_hostname == koi_source and not ansible_check_mode
  any_errors_fatal: true
  block:
    - name: Create the cluster
      ansible.builtin.command:
        argv: "{{ ['koi', 'init', '--if-missing', '-o', 'json', '-f', koi_conf] + options }}"
      vars:
        options: "{{ koi_node_options + koi_init_options }}"
      register: koi_init
      changed_when: koi_init.rc == 0 and (koi_init.stdout | from_json).changed
      failed_when: false
      no_log: true

    - name: Report why koi init failed
      ansible.builtin.fail:
        msg: >-
          {{ (koi_init.stdout | from_json).message if koi_init.stdout
             else koi_init.stderr or koi_init.msg }}
      when: koi_init.rc != 0

- name: Start koinode on the members
  ansible.builtin.systemd:
    name: koinode
    enabled: true
    state: started
  register: koi_member_start
  when: inventory_hostname in koi_members or (inventory_hostname == koi_source and not ansible_check_mode)

# On a member `koi join --if-missing` only compares. It fails on a host of another cluster.
- name: Set up the other hosts
  when: inventory_hostname in koi_members or (inventory_hostname != koi_source and not ansible_check_mode)
  check_mode: false
  block:
    - name: Get a token from a member
      ansible.builtin.command:
        argv: [koi, join-token, --ttl, 10m, -o, json, -f, "{{ koi_conf }}"]
      delegate_to: "{{ koi_source }}"
      register: koi_token
      changed_when: false
      failed_when: false
      no_log: true

    - name: Report why koi join-token failed
      ansible.builtin.fail:
        msg: >-
          {{ (koi_token.stdout | from_json).message if koi_token.stdout
             else koi_token.stderr or koi_token.msg }}
      when: koi_token.rc != 0

    - name: Join the cluster
      ansible.builtin.command:
        argv: "{{ ['koi', 'join', '-', '--if-missing', '-o', 'json', '-f', koi_conf] + options }}"
        stdin: "{{ (koi_token.stdout | from_json).token }}"
      vars:
        options: "{{ koi_node_options + koi_join_options }}"
      register: koi_join
      changed_when: koi_join.rc == 0 and (koi_join.stdout | from_json).changed
      failed_when: false
      no_log: true

    - name: Report why koi join failed
      ansible.builtin.fail:
        msg: >-
          {{ (koi_join.stdout | from_json).message if koi_join.stdout
             else koi_join.stderr or koi_join.msg }}
      when: koi_join.rc != 0

- name: Start koinode on the hosts that have joined
  ansible.builtin.systemd:
    name: koinode
    enabled: true
    state: started
  register: koi_joiner_start
  when: koi_join is changed
