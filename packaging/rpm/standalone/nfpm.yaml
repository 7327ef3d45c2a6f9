name: mainstay-standalone
platform: linux
arch: all
version_schema: none
version: ${PACKAGE_VERSION}
release: "1"
maintainer: The Mainstay authors <mainstay@example.org>
license: Apache-2.0
description: |-
  This package satisfies other packages' dependencies on Pacemaker and Corosync.
  With it, dlm, booth, pcs or crmsh can be installed without those daemons. It
  has no programs.
depends: [mainstay]
# The version satisfies every minimum, and no conflict with an outdated release.
provides:
  - corosync = 99
  - pacemaker = 99
  - pacemaker-ticket-support = 99
  - pcmk-cluster-manager = 99
rpm:
  summary: Mainstay in place of the pacemaker and corosync packages
  group: Productivity/Clustering/HA
  buildhost: localhost
