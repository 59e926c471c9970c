package chart

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
	"sigs.k8s.io/yaml"
)

// crds are the definitions of the custom resources that the chart uses, in the Go modules of their projects.
var crds = []struct{ plural, group, module, sum, file string }{
	{
		"certificates", "cert-manager.io", "github.com/cert-manager/cert-manager@v1.16.2",
		"h1:c9UU2E+8XWGruyvC/mdpc1wuLddtgmNr8foKdP7a8Jg=", "deploy/crds/crd-certificates.yaml",
	},
	{
		"servicemonitors", "monitoring.coreos.com", "github.com/prometheus-operator/prometheus-operator@v0.79.2",
		"h1:H/HCiMS4dXQyiFHw28PFlWMh15YUraL3MFe8u7k7dGA=", "example/prometheus-operator-crd/monitoring.coreos.com_servicemonitors.yaml",
	},
}

func downloadCRDs(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, crd := range crds {
		var module struct{ Dir, Sum string }
		harness.Must(t, json.Unmarshal([]byte(sh(t, `go -C "$1" mod download -json "$2"`, dir, crd.module)), &module))
		if module.Sum != crd.sum {
			t.Fatalf("%s has the checksum %s, want %s", crd.module, module.Sum, crd.sum)
		}
		harness.Must(t, os.Symlink(filepath.Join(module.Dir, crd.file), filepath.Join(dir, crd.plural)))
	}
	return dir
}

func (a *apiServer) installCRDs() {
	for _, crd := range crds {
		text, err := os.ReadFile(filepath.Join(os.Getenv("KVORUM_CRD_DIR"), crd.plural))
		harness.Must(a.t, err)
		var definition object
		harness.Must(a.t, yaml.Unmarshal(text, &definition))
		definition["metadata"] = object{"name": crd.plural + "." + crd.group} // cert-manager's labels are templates
		a.Create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition)
		harness.Await(a.t, crd.plural, func() error { return a.Call("GET", "/apis/"+crd.group+"/v1/"+crd.plural, nil, nil) })
	}
}
