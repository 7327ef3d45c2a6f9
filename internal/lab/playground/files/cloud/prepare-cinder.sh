{{if not .Ceph}}
# Volumes are files in the folder that all nodes share. Cinder's NFS driver takes a share that is mounted as it is.
share=playground:/volumes
echo $share >/etc/cinder/shares
at=/var/lib/cinder/mnt/$(printf %s $share | md5sum | cut -c-32)
install -d -o cinder -g cinder /srv/san/volumes /var/lib/cinder/mnt "$at"
mkdir -p /etc/systemd/system/cinder-volume.service.d
printf '[Service]\nBindPaths=/srv/san/volumes:%s\n' "$at" >/etc/systemd/system/cinder-volume.service.d/share.conf
sed -i 's/^enabled_backends.*/enabled_backends = files/' /etc/cinder/cinder.conf
add /etc/cinder/cinder.conf files 'volume_driver = cinder.volume.drivers.nfs.NfsDriver' 'nfs_shares_config = /etc/cinder/shares' \
  'nas_secure_file_operations = false' 'nas_secure_file_permissions = false'
systemctl daemon-reload
{{end -}}
