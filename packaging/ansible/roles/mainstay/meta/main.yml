galaxy_info:
  role_name: mainstay
  author: The Mainstay authors
  description: Install Mainstay, form a cluster and apply its configuration
  license: Apache-2.0
  min_ansible_version: "2.14"
dependencies: []
