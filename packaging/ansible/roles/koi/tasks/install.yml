- name: Look for dnf
  ansible.builtin.stat:
    path: /usr/bin/dnf
  register: koi_dnf

- name: Look for apt
  ansible.builtin.stat:
    path: /usr/bin/apt-get
  register: koi_apt
  when: not koi_uses_rpm

- name: Check that a package fits this host
  ansible.builtin.assert:
    that: koi_uses_rpm or (koi_apt.stat.exists and koi_deb | length > 0)
    fail_msg: No package fits this host. Set koi_rpm for a host with dnf, and koi_deb for one with apt.
    quiet: true

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ koi_rpm if koi_uses_rpm else koi_deb }}"
    dest: "{{ koi_package_copy }}"
    mode: "0644"
  diff: false
  register: koi_copy

- name: Install the package
  ansible.builtin.import_tasks: package.yml
  when: inventory_hostname not in koi_members and not (ansible_check_mode and koi_copy is changed)

- name: See whether a member has another version
  ansible.builtin.import_tasks: package.yml
  check_mode: true
  when: inventory_hostname in koi_members and not (ansible_check_mode and koi_copy is changed)

# `throttle` would go on to the next host after a failure.
- name: Upgrade one member after the other
  ansible.builtin.include_tasks: upgrade.yml
  loop: "{{ ansible_play_batch }}"
  loop_control:
    loop_var: koi_turn
  when: not ansible_check_mode and hostvars[koi_turn].koi_installation is changed
