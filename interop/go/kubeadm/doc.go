// Package kubeadm follows docs/operating/kubernetes-store.md with a real kubeadm and real API servers.
//
// Each test has a network of its own, with only the loopback device. A node is a directory
// in which kubeadm writes the certificates and the manifest. Test code does the work of the kubelet.
package kubeadm
