package traffic

import (
	"crypto/sha256"
	"fmt"
	"time"

	"kvorum.dev/interop/kube"
)

type object = kube.Object

func now() string { return time.Now().UTC().Format(time.RFC3339) }

func digest(parts ...any) string { return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, parts...))) }

// deployment has containers with variables, probes, resources and volumes. Their number decides the size of its pods.
func deployment(name string, containerCount, replicas int) object {
	labels := object{"app.kubernetes.io/name": name, "app.kubernetes.io/part-of": "shop", "app.kubernetes.io/version": "1.4.2"}
	var containers []object
	for i := range containerCount {
		containers = append(containers, container(i))
	}
	return object{"metadata": object{"name": name}, "spec": object{
		"replicas": replicas, "selector": object{"matchLabels": labels},
		"template": object{
			"metadata": object{"labels": labels, "annotations": object{"checksum/config": digest(name), "prometheus.io/scrape": "true"}},
			"spec": object{"containers": containers, "volumes": []object{
				{"name": "config", "configMap": object{"name": name}}, {"name": "scratch", "emptyDir": object{}}}},
		},
	}}
}

func container(index int) object {
	var variables []object
	for _, service := range []string{"orders", "stock", "prices", "search", "billing", "accounts"} {
		variables = append(variables,
			object{"name": service + "_URL", "value": fmt.Sprintf("https://%s.shop.svc.cluster.local:%d", service, 8443+index)},
			object{"name": service + "_TOKEN", "valueFrom": object{"secretKeyRef": object{"name": service + "-" + digest(service, index)[:10], "key": "token"}}})
	}
	probe := object{"httpGet": object{"path": "/healthz", "port": 8080 + index}}
	return object{
		"name": fmt.Sprint("part-", index), "image": "shop/part@sha256:" + digest(index), "env": variables,
		"ports": []object{{"containerPort": 8080 + index}}, "livenessProbe": probe, "readinessProbe": probe,
		"resources":       object{"requests": object{"cpu": "10m", "memory": "64Mi"}, "limits": object{"memory": "256Mi"}},
		"securityContext": object{"runAsNonRoot": true, "allowPrivilegeEscalation": false},
		"volumeMounts":    []object{{"name": "config", "mountPath": "/etc/shop"}, {"name": "scratch", "mountPath": "/tmp"}},
	}
}

func condition(kind string, holds bool) object {
	return object{"type": kind, "status": map[bool]string{true: "True", false: "False"}[holds], "lastTransitionTime": now()}
}

func podStatus(p pod, phase string, isReady bool) object {
	state := map[string]object{
		"Pending":   {"waiting": object{"reason": "ContainerCreating"}},
		"Running":   {"running": object{"startedAt": now()}},
		"Succeeded": {"terminated": object{"exitCode": 0, "reason": "Completed", "finishedAt": now()}},
	}[phase]
	var statuses []object
	for _, c := range p.Spec.Containers {
		statuses = append(statuses, object{"name": c.Name, "image": c.Image, "imageID": c.Image, "ready": isReady,
			"restartCount": 0, "containerID": "containerd://" + digest(p.Metadata.UID, c.Name), "state": state})
	}
	return object{"status": object{
		"phase": phase, "hostIP": "10.0.0.7", "podIP": "10.4.0.9", "startTime": now(), "containerStatuses": statuses,
		"conditions": []object{condition("PodScheduled", true), condition("Initialized", true),
			condition("PodReadyToStartContainers", phase == "Running"), condition("ContainersReady", isReady), condition("Ready", isReady)},
	}}
}

// nodeStatus lists 50 images, which is the kubelet's default limit.
func nodeStatus(name string) object {
	var images, conditions []object
	for i := range 50 {
		image := fmt.Sprint("shop/part-", i)
		images = append(images, object{"names": []string{image + "@sha256:" + digest(i), image + ":1.4.2"}, "sizeBytes": 50_000_000 + i})
	}
	for _, kind := range []string{"MemoryPressure", "DiskPressure", "PIDPressure", "Ready"} {
		each := condition(kind, kind == "Ready")
		each["lastHeartbeatTime"], each["reason"] = now(), "Kubelet"+kind
		conditions = append(conditions, each)
	}
	capacity := object{"cpu": "16", "memory": "64Gi", "pods": "110", "ephemeral-storage": "100Gi"}
	return object{"status": object{
		"capacity": capacity, "allocatable": capacity, "conditions": conditions, "images": images,
		"addresses": []object{{"type": "InternalIP", "address": "10.0.0.7"}, {"type": "Hostname", "address": name}},
		"nodeInfo": object{"machineID": digest(name)[:32], "systemUUID": digest(name, 1)[:32], "bootID": digest(name, 2)[:32],
			"kubeletVersion": "v1.34.3", "operatingSystem": "linux", "architecture": "amd64"},
	}}
}

func event(p pod, reason string) object {
	return object{
		"metadata":       object{"name": fmt.Sprintf("%s.%x", p.Metadata.Name, time.Now().UnixNano())},
		"involvedObject": object{"apiVersion": "v1", "kind": "Pod", "namespace": "default", "name": p.Metadata.Name, "uid": p.Metadata.UID},
		"reason":         reason, "message": reason + " container with image " + p.Spec.Containers[0].Image, "type": "Normal",
		"source": object{"component": "kubelet", "host": p.Spec.NodeName}, "count": 1, "firstTimestamp": now(), "lastTimestamp": now(),
	}
}
