package chart

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"kvorum.dev/interop/harness"
)

// manifest is the part of a Pod that the node follows.
type manifest struct {
	Metadata metadata
	Spec     struct {
		Hostname, Subdomain           string
		TerminationGracePeriodSeconds int
		SecurityContext               struct{ RunAsUser, RunAsGroup, FSGroup int }
		Containers, InitContainers    []container
		Volumes                       []volume
		TopologySpreadConstraints     []object // only for the scheduler's test
	}
}

type container struct {
	Image         string
	Command, Args []string
	ResizePolicy  []struct{ ResourceName, RestartPolicy string } // nothing resizes a pod here
	Env           []struct {
		Name, Value string
		ValueFrom   struct {
			FieldRef        *struct{ FieldPath string }
			ConfigMapKeyRef *struct{ Name, Key string }
		}
	}
	Ports []struct {
		Name          string
		ContainerPort int
	}
	VolumeMounts []struct {
		Name, MountPath string
		ReadOnly        bool
	}
	StartupProbe, LivenessProbe, ReadinessProbe probe
	Resources                                   struct{ Limits struct{ Memory string } }
	SecurityContext                             struct{ ReadOnlyRootFilesystem bool }
	Lifecycle                                   object
}

type volume struct {
	Name                  string
	PersistentVolumeClaim *struct{ ClaimName string }
	Secret                *struct {
		SecretName  string
		DefaultMode os.FileMode
	}
}

// commandLine resolves the variables and each $(NAME), as a kubelet does at every start of a container.
func (m manifest) commandLine(api *apiServer) (command, env []string) {
	fields := map[string]string{"metadata.name": m.Metadata.Name}
	for key, value := range m.Metadata.Annotations {
		fields["metadata.annotations['"+key+"']"] = value
	}
	c := m.Spec.Containers[0]
	var references []string
	for _, variable := range c.Env {
		value := strings.NewReplacer(references...).Replace(variable.Value)
		if ref := variable.ValueFrom.FieldRef; ref != nil {
			value = fields[ref.FieldPath]
		}
		if ref := variable.ValueFrom.ConfigMapKeyRef; ref != nil {
			value = get[struct{ Data map[string]string }](api, core+"/configmaps/"+ref.Name).Data[ref.Key]
		}
		env = append(env, variable.Name+"="+value)
		references = append(references, "$("+variable.Name+")", value)
	}
	for _, word := range append(c.Command, c.Args...) {
		command = append(command, strings.NewReplacer(references...).Replace(word))
	}
	return command, env
}

// runtimeConfig is the image's configuration for runc, changed by the manifest.
func (m manifest) runtimeConfig(api *apiServer, networkPath string, mounts []any) []byte {
	t, c, ids, image := api.t, m.Spec.Containers[0], m.Spec.SecurityContext, os.Getenv("KVORUM_IMAGE_DIR")
	index, err := os.ReadFile(filepath.Join(image, "layout", "index.json"))
	harness.Must(t, err)
	if !strings.Contains(string(index), strconv.Quote(c.Image)) {
		t.Fatalf("the image is not named %s: %s", c.Image, index)
	}
	text, err := os.ReadFile(filepath.Join(image, "bundle", "config.json"))
	harness.Must(t, err)
	var config object
	harness.Must(t, json.Unmarshal(text, &config))
	config["hostname"] = m.Spec.Hostname
	config["root"] = object{"path": filepath.Join(image, "bundle", "rootfs"), "readonly": c.SecurityContext.ReadOnlyRootFilesystem}
	config["mounts"] = append(config["mounts"].([]any), mounts...)

	gibibytes, err := strconv.Atoi(strings.TrimSuffix(c.Resources.Limits.Memory, "Gi"))
	harness.Must(t, err)
	linux := config["linux"].(object)
	linux["resources"] = object{"memory": object{"limit": gibibytes << 30}}
	for _, entry := range linux["namespaces"].([]any) {
		if entry.(object)["type"] == "network" {
			entry.(object)["path"] = networkPath
		}
	}

	command, env := m.commandLine(api)
	process := config["process"].(object)
	process["args"], process["terminal"], process["capabilities"] = command, false, object{}
	process["user"] = object{"uid": ids.RunAsUser, "gid": ids.RunAsGroup, "additionalGids": []int{ids.FSGroup}}
	for _, variable := range env {
		process["env"] = append(process["env"].([]any), variable)
	}
	return toJSON(t, config)
}
