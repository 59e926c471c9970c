package chart

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"kvorum.dev/interop/harness"
)

const (
	podNetwork = "10.244.0."
	nodeIP     = podNetwork + "1"
)

// node does the work of the scheduler, a kubelet and a volume provisioner. It acts only within sync.
type node struct {
	api     *apiServer
	names   *nameServer
	claims  string          // has a directory for each claim
	pods    map[string]*pod // by name
	started int             // the number of pods so far, each with a new address

	beforeTermination func(*pod) // may be nil
}

func startNode(api *apiServer) *node {
	api.Create("/api/v1/nodes", object{"metadata": object{"name": "node"}})
	return &node{api: api, names: startNameServer(api.t), claims: api.t.TempDir(), pods: map[string]*pod{}}
}

func (n *node) stop() {
	for name, p := range n.pods {
		p.process.LogOnFailure(n.api.t, name)
		p.remove()
	}
}

func (n *node) sync() {
	manifests := list[manifest](n.api, core+"/pods")
	for name, p := range n.pods {
		if !slices.ContainsFunc(manifests, func(m manifest) bool { return m.Metadata.UID == p.Metadata.UID }) {
			p.remove()
			delete(n.pods, name)
		}
	}
	for _, m := range manifests {
		switch p := n.pods[m.Metadata.Name]; {
		case p == nil:
			n.start(m)
		case m.Metadata.DeletionTimestamp == "":
			p.manifest = m
			p.sync()
		default:
			if p.deadline.IsZero() && n.beforeTermination != nil {
				n.beforeTermination(p)
			}
			p.terminate()
		}
	}
	n.names.sync(n.api)
}

// start leaves the pod pending while a volume is missing.
func (n *node) start(m manifest) {
	dirs := map[string]string{}
	for _, v := range m.Spec.Volumes {
		if dirs[v.Name] = n.prepare(v, m.Spec.SecurityContext.FSGroup); dirs[v.Name] == "" {
			return
		}
	}
	var mounts []any
	for _, mount := range m.Spec.Containers[0].VolumeMounts {
		mounts = append(mounts, bind(dirs[mount.Name], mount.MountPath, mount.ReadOnly))
	}
	name := m.Metadata.Name
	n.api.Create(core+"/pods/"+name+"/binding", object{"metadata": object{"name": name}, "target": object{"name": "node"}})
	n.started++
	n.pods[name] = startPod(n.api, m, podNetwork+strconv.Itoa(1+n.started), mounts)
}

// prepare returns the directory of a volume, or "" if its claim is missing. The files belong to root and the fsGroup.
func (n *node) prepare(v volume, group int) string {
	t := n.api.t
	dir := t.TempDir()
	if v.PersistentVolumeClaim != nil {
		var claim struct{ Metadata metadata }
		err := n.api.Call("GET", core+"/persistentvolumeclaims/"+v.PersistentVolumeClaim.ClaimName, nil, &claim)
		if err != nil || claim.Metadata.DeletionTimestamp != "" {
			return ""
		}
		dir = filepath.Join(n.claims, claim.Metadata.UID)
		harness.Must(t, os.MkdirAll(filepath.Join(dir, "lost+found"), 0o700))
	}
	harness.Must(t, os.Chown(dir, 0, group))
	harness.Must(t, os.Chmod(dir, 0o775|os.ModeSetgid))
	if v.Secret != nil {
		for name, content := range get[struct{ Data map[string][]byte }](n.api, core+"/secrets/"+v.Secret.SecretName).Data {
			harness.Must(t, os.WriteFile(filepath.Join(dir, name), content, v.Secret.DefaultMode))
		}
	}
	return dir
}
