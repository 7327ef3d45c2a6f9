# The inventory names of all cluster nodes, including those that --limit leaves out.
mainstay_hosts: "{{ groups['mainstay'] }}"

# A .deb or .rpm file on the control node. If empty, "mainstay" comes from the nodes' repositories.
mainstay_package: ""

# These apply when the cluster is created.
mainstay_cluster_name: mainstay
mainstay_stall_tolerance: ""

# A node's addresses, one for each link. They apply when it joins. If empty, they are detected.
mainstay_addresses: []

mainstay_start_at_boot: true

# The configuration, in crm syntax or as CIB XML. If empty, the role leaves it alone.
mainstay_configuration: ""
# Whether to delete the objects that mainstay_configuration does not have.
mainstay_configuration_replace: false

# How long to wait for the cluster to become idle after each change.
mainstay_timeout: 5m
