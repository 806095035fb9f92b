# All hosts of the cluster are asked, also those that --limit leaves out. Otherwise a new or reinstalled host
# would create a second cluster.

- name: Check that the play is for one cluster
  ansible.builtin.assert:
    that: ansible_play_hosts_all | difference(koi_hosts) | length == 0
    fail_msg: >-
      Not in koi_hosts: {{ ansible_play_hosts_all | difference(koi_hosts) | join(', ') }}.
      Put the cluster's hosts into the group koi, or list them in koi_hosts. Use one play for each cluster.
    quiet: true
  run_once: true

- name: Look for koi.conf on all hosts of the cluster
  ansible.builtin.stat:
    path: "{{ koi_conf }}"
    get_checksum: false
    get_mime: false
    get_attributes: false
  delegate_to: "{{ item }}"
  loop: "{{ koi_hosts }}"
  ignore_unreachable: true
  # With run_once, an unreachable host would end the play with exit code 0, despite ignore_unreachable.
  when: inventory_hostname == ansible_play_batch[0]
  register: koi_search

- name: Note the members
  ansible.builtin.set_fact:
    koi_members: "{{ answers | selectattr('stat.exists') | map(attribute='item') | list }}"
    koi_unreachable: "{{ koi_hosts | difference(answers | map(attribute='item') | list) }}"
  vars:
    answers: "{{ koi_search.results | selectattr('stat', 'defined') | list }}"
  run_once: true

- name: Check that a new cluster may be created
  ansible.builtin.assert:
    that:
      - koi_unreachable | length == 0
      - koi_hosts[0] in ansible_play_batch
    fail_msg: >-
      No member of the cluster was found. A new cluster is created only if all hosts are reachable
      (unreachable: {{ koi_unreachable | join(', ') or 'none' }}) and the play includes {{ koi_hosts[0] }}.
    quiet: true
  run_once: true
  when: koi_members | length == 0
