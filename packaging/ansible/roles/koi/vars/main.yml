# Where the unit of the .deb reads it.
koi_conf: /etc/koi/koi.conf
# The host that makes tokens and applies the definition.
koi_source: "{{ (koi_members + koi_hosts) | first }}"
