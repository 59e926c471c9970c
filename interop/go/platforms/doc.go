// Package platforms unpacks each archive of a release outside the checkout, and
// uses it through its own launchers: natively, under qemu, with BusyBox, without
// the module env-linux, and under Wine. It installs the .deb and the .rpm in a
// fresh Debian root that runs systemd.
//
// The archives are those of dist/release, or those in the directory
// KVORUM_ARCHIVES. All tests belong to the long tier.
package platforms
