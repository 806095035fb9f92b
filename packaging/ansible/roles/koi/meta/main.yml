galaxy_info:
  author: The koi maintainers
  description: Installs koi, forms a cluster and applies its definition.
  min_ansible_version: "2.14"
dependencies: []
