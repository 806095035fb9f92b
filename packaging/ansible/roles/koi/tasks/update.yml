- name: Find the package manager
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", pkg_mgr]

- name: Update all packages with apt
  ansible.builtin.apt:
    update_cache: true
    upgrade: safe
  when: ansible_facts.pkg_mgr == 'apt'

- name: Update all packages with dnf
  ansible.builtin.package:
    name: "*"
    state: latest
  when: ansible_facts.pkg_mgr != 'apt'
