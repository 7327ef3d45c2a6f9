"""Creates what Tempest needs in the playground's cloud, and prints tempest.conf."""

import os

import openstack

cloud = openstack.connect()
# A boot sector that halts, so that an instance uses no processor time.
disk = b"\xf4\xeb\xfd".ljust(510, b"\0") + b"\x55\xaa"
images = [
    cloud.image.create_image(name, data=disk.ljust(1 << 20, b"\0"), disk_format="raw", container_format="bare", visibility="public")
    for name in ("first", "second")
]
flavors = [cloud.create_flavor(f"tempest{ram}", ram, 1, 1) for ram in (64, 96)]
network = cloud.create_network("public", external=True, provider={"network_type": "flat", "physical_network": "external"})
cloud.create_subnet(network.id, cidr="198.51.100.0/24", enable_dhcp=False)

print(f"""[auth]
admin_username = admin
admin_password = {os.environ["OS_PASSWORD"]}
admin_project_name = admin
admin_domain_name = Default

[identity]
uri_v3 = {os.environ["OS_AUTH_URL"]}
region = {os.environ["OS_REGION_NAME"]}
ca_certificates_file = /etc/mainstay/openstack-ca.pem

[compute]
image_ref = {images[0].id}
image_ref_alt = {images[1].id}
flavor_ref = {flavors[0].id}
flavor_ref_alt = {flavors[1].id}

[network]
public_network_id = {network.id}
floating_network_name = public

[network-feature-enabled]
api_extensions = {",".join(extension.alias for extension in cloud.network.extensions())}

[volume]
catalog_type = volumev3

[validation]
run_validation = false

[service_available]
neutron = true
cinder = true
swift = false
horizon = false

[oslo_concurrency]
lock_path = /root/tempest/locks""")
