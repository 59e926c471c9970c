# The .deb and the .rpm. dist/packages sets the variables, and unpacks the archive as `kvorum`.
name: kvorum
version: ${VERSION}
release: ${KVORUM_PACKAGE_REVISION}
arch: ${ARCHITECTURE}
maintainer: ${KVORUM_MAINTAINER}
homepage: ${KVORUM_URL}
license: Apache-2.0
section: database
description: |-
  Distributed key-value store, compatible with etcd
  Kvorum has the protocol, the files and the commands of etcd. This package
  contains the server, the tools and their Java runtime.

# /var/lib/etcd is not listed, so that no package manager removes it.
contents:
  - {dst: /opt/kvorum, src: kvorum, type: tree}
  - {dst: /usr/bin/etcd, src: /opt/kvorum/bin/etcd, type: symlink}
  - {dst: /usr/bin/etcdctl, src: /opt/kvorum/bin/etcdctl, type: symlink}
  - {dst: /usr/bin/etcdutl, src: /opt/kvorum/bin/etcdutl, type: symlink}
  - {dst: /usr/bin/bolt, src: /opt/kvorum/bin/bolt, type: symlink}
  - {dst: /usr/lib/systemd/system/etcd.service, src: kvorum/share/etcd.service}
  - {dst: /usr/lib/systemd/system-preset/80-kvorum.preset, src: package/preset, file_info: {mode: 0644}}
  - {dst: /usr/lib/sysusers.d/kvorum.conf, src: kvorum/share/sysusers.conf}
  - {dst: /usr/share/doc/kvorum/copyright, src: kvorum/LICENSE}
  - {dst: /etc/etcd, type: dir, file_info: {mode: 0755}}
  # The settings can contain the credentials of a backup store.
  - {dst: /etc/default/etcd, src: package/settings, type: config|noreplace, file_info: {mode: 0600}}

scripts:
  preinstall: package/preinstall
  postinstall: package/postinstall
  preremove: package/preremove
  postremove: package/postremove

rpm:
  buildhost: localhost # instead of the name of the build machine
  compression: gzip:6 # the default level is many times slower

overrides:
  deb:
    # With etcd-server in this list, apt would stop and remove a running etcd before `preinstall` refuses.
    conflicts: [etcd-client]
    provides: [etcd-client]
  rpm:
    conflicts: [etcd]

# dist/packages appends the shared libraries, so this list must be last.
depends:
  - coreutils
  - systemd
