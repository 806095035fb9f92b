# A shutdown waits up to 30 minutes for the services to stop.
- name: Reboot and wait for the machine
  ansible.builtin.reboot:
    reboot_timeout: 2400
