// Package chart tests the Helm chart in dist/chart.
//
// In the long tier, Helm installs the chart into a real kube-apiserver that
// stores its objects in Kvorum. A real kube-controller-manager creates the pods,
// the claims and the endpoints. The tests replace the scheduler and the kubelet
// (node), the cluster's DNS (nameServer) and cert-manager (authority). Each test
// runs in its own network namespace, which has no route to the machine.
// The tests of disruptions and zones run no container, and set the status of pods.
package chart
