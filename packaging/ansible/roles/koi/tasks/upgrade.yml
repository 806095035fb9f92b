# The package replaces a running daemon, and succeeds even if it could not. A failure ends the play.
- name: Upgrade {{ koi_turn }}
  when: inventory_hostname == koi_turn
  any_errors_fatal: true
  block:
    - name: Find the running daemon
      ansible.builtin.command:
        argv: [systemctl, show, --property, MainPID, --value, koinode.service]
      changed_when: false
      register: koi_daemon_before

    # An earlier release has no `koi status --wait`.
    - name: Wait for a healthy cluster before the upgrade
      ansible.builtin.command:
        argv: [koi, status, -f, "{{ koi_conf }}"]
      changed_when: false
      register: koi_health
      until: koi_health.rc == 0
      retries: 60
      delay: 2
      when: koi_daemon_before.stdout != '0' and koi_wait | string | length > 0

    - name: Upgrade the package
      ansible.builtin.import_tasks: package.yml

    - name: Find the new daemon
      ansible.builtin.command:
        argv: [systemctl, show, --property, MainPID, --value, koinode.service]
      changed_when: false
      register: koi_daemon_after

    - name: Check that the daemon was replaced
      ansible.builtin.assert:
        that: koi_daemon_after.stdout not in ['0', koi_daemon_before.stdout]
        fail_msg: "The new koinode does not run. {{ koi_installation.stderr | default('Run `koi handover` there.') }}"
        quiet: true
      when: koi_daemon_before.stdout != '0'

    - name: Wait until the new daemon answers
      ansible.builtin.command:
        argv: [koi, local, -f, "{{ koi_conf }}"]
      changed_when: false
      register: koi_local
      until: koi_local.rc == 0
      retries: 60
      delay: 1
      when: koi_daemon_before.stdout != '0'
