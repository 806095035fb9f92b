- name: Copy the package
  ansible.builtin.copy:
    src: "{{ koi_deb }}"
    dest: /var/cache/koi.deb
    mode: "0644"
  diff: false
  register: koi_copy

- name: Install the package
  ansible.builtin.apt:
    deb: /var/cache/koi.deb
  when: inventory_hostname not in koi_members and not (ansible_check_mode and koi_copy is changed)

- name: See whether a member has another version
  ansible.builtin.apt:
    deb: /var/cache/koi.deb
  check_mode: true
  register: koi_other_version
  when: inventory_hostname in koi_members and not (ansible_check_mode and koi_copy is changed)

# `throttle` would go on to the next host after a failure.
- name: Upgrade one member after the other
  ansible.builtin.include_tasks: upgrade.yml
  loop: "{{ ansible_play_batch }}"
  loop_control:
    loop_var: koi_turn
  when: not ansible_check_mode and hostvars[koi_turn].koi_other_version is changed
