# The exit code is 1 if the service is not open, and 101 if firewalld has not read it yet. It is 252 if
# firewalld does not run, and Ansible gives 2 if it is not installed.
- name: Ask firewalld for the service koi
  ansible.builtin.command:
    argv: [firewall-cmd, --query-service=koi]
  register: koi_firewall
  check_mode: false
  changed_when: koi_firewall.rc in [1, 101]
  failed_when: koi_firewall.rc not in [0, 1, 2, 101, 252]

- name: Open it
  ansible.builtin.command:
    cmd: firewall-cmd {{ item }}
  loop: [--reload, --permanent --add-service=koi, --reload]
  when: koi_firewall is changed
