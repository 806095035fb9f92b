# Where the unit of the packages reads it.
koi_conf: /etc/koi/koi.conf
# The host that makes tokens and applies the definition.
koi_source: "{{ (koi_members + koi_hosts) | first }}"
koi_uses_rpm: "{{ koi_dnf.stat.exists and koi_rpm | length > 0 }}"
koi_manager: "{{ ('dnf5' if 'dnf5' in koi_dnf.stat.lnk_source | default('') else 'dnf') if koi_uses_rpm else 'apt' }}"
koi_package_copy: "/var/cache/koi.{{ 'rpm' if koi_uses_rpm else 'deb' }}"
