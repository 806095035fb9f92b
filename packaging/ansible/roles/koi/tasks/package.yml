# The file comes from the control machine, and may be a build of one's own. apt checks no signature either.
- name: Install the package
  ansible.builtin.package:
    use: "{{ koi_manager }}"
    state: present
    deb: "{{ omit if koi_uses_rpm else koi_package_copy }}"
    name: "{{ koi_package_copy if koi_uses_rpm else omit }}"
    disable_gpg_check: "{{ true if koi_uses_rpm else omit }}"
  register: koi_installation
