// Package console compares the YAML that the console shows for Kubernetes' objects with Kubernetes' own JSON.
package console

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"sigs.k8s.io/yaml"

	"kvorum.dev/interop/harness"
	"kvorum.dev/interop/kube"
)

const patience = 2 * time.Minute

func read(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	harness.Must(t, err)
	return content
}

// output runs a command that must succeed, and decodes the JSON that it prints.
func output(t *testing.T, result any, stdin []byte, commandLine ...string) {
	t.Helper()
	o := harness.Run(patience, string(stdin), nil, commandLine...)
	if o.Status != 0 {
		t.Fatalf("%s: status %d:\n%s%s", commandLine[0], o.Status, o.Stdout, o.Stderr)
	}
	harness.Must(t, json.Unmarshal([]byte(o.Stdout), result))
}

// parse reads YAML or JSON as kubectl does, and keeps all digits of a number.
func parse(t *testing.T, text []byte) (object kube.Object) {
	t.Helper()
	text, err := yaml.YAMLToJSON(text)
	harness.Must(t, err)
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	harness.Must(t, decoder.Decode(&object))
	return object
}

// shown returns the objects that the console of a member shows for the values. One that it cannot decode is nil.
func shown(t *testing.T, member *harness.Member, values [][]byte) (objects []kube.Object) {
	t.Helper()
	input, err := json.Marshal(values)
	harness.Must(t, err)
	var texts []string
	output(t, &texts, input, "node", "--experimental-vm-modules", "testdata/yaml.mjs", "http://"+member.Endpoint()+"/ui/")
	for _, text := range texts {
		objects = append(objects, parse(t, []byte(text)))
	}
	return objects
}

// meaningful matches the paths at which an empty string says something else than an absent one.
var meaningful = regexp.MustCompile(`\.(storageClassName|holderIdentity|hostPath\.type|(labels|data)\.\w+)$`)

// notStored matches the fields that the API server adds when it reads an object.
var notStored = regexp.MustCompile(`^/registry/(persistentvolumeclaims/.*\.status\.phase|` +
	`.*\.volumeClaimTemplates\[\d\]\.(apiVersion|kind))$`)

// compare reports each difference, except that the console may leave out a field that is null or an empty string.
func compare(t *testing.T, path string, want, got any) {
	t.Helper()
	wantFields, isObject := want.(kube.Object)
	wantItems, isList := want.([]any)
	if gotFields, ok := got.(kube.Object); ok && isObject {
		for name, value := range gotFields {
			if _, exists := wantFields[name]; !exists {
				t.Errorf("%s.%s: want no such field, got %#v", path, name, value)
			}
		}
		for name, value := range wantFields {
			if value != "" || gotFields[name] != nil || meaningful.MatchString(path+"."+name) {
				compare(t, path+"."+name, value, gotFields[name])
			}
		}
	} else if gotItems, ok := got.([]any); ok && isList && len(gotItems) == len(wantItems) {
		for i := range wantItems {
			compare(t, fmt.Sprintf("%s[%d]", path, i), wantItems[i], gotItems[i])
		}
	} else if !reflect.DeepEqual(want, got) && !notStored.MatchString(path) {
		t.Errorf("%s: want %#v, got %#v", path, want, got)
	}
}

func metadata(object kube.Object) kube.Object { return object["metadata"].(kube.Object) }

// collection returns the path of the objects of the same kind and namespace.
func collection(api *kube.APIServer, object kube.Object) (string, error) {
	path := "/apis/" + object["apiVersion"].(string)
	if path == "/apis/v1" {
		path = "/api/v1"
	}
	var discovery struct {
		Resources []struct {
			Name, Kind string
			Namespaced bool
		}
	}
	if err := api.Call("GET", path, nil, &discovery); err != nil {
		return "", err
	}
	for _, resource := range discovery.Resources {
		if resource.Kind != object["kind"] || strings.Contains(resource.Name, "/") {
			continue
		}
		if namespace, ok := metadata(object)["namespace"].(string); ok {
			path += "/namespaces/" + namespace
		} else if resource.Namespaced {
			path += "/namespaces/default"
		}
		return path + "/" + resource.Name, nil
	}
	return "", fmt.Errorf("%s has no kind %s", path, object["kind"])
}

func TestEachStoredObjectReadsAsTheAPIServerReturnsIt(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "node")
	member := harness.StartSubject(t, "--enable-ui")
	api := kube.Start(t, kube.Options{
		Etcd: []string{"http://" + member.Endpoint()},
		// Kubernetes 1.34 stores this group in its beta version.
		Flags: []string{"--runtime-config=resource.k8s.io/v1beta2=true"},
	})
	missing := map[any]bool{}
	for document := range bytes.SplitSeq(read(t, "testdata/objects.yaml"), []byte("\n---\n")) {
		object := parse(t, document)
		missing[object["kind"]] = true
		// The default namespace and the custom resource's kind appear a moment later.
		harness.Await(t, fmt.Sprint("a new ", object["kind"]), func() error {
			path, err := collection(api, object)
			if err != nil {
				return err
			}
			return api.Call("POST", path, object, nil)
		})
	}

	stored, err := member.Client(t).Get(t.Context(), "/registry/", clientv3.WithPrefix())
	harness.Must(t, err)
	var values [][]byte
	for _, kv := range stored.Kvs {
		values = append(values, kv.Value)
	}
	kinds := map[any]bool{}
	for i, got := range shown(t, member, values) {
		key := string(stored.Kvs[i].Key)
		if got == nil {
			t.Errorf("%s is not shown as YAML", key)
			continue
		}
		kinds[got["kind"]] = true
		delete(missing, got["kind"])
		if json.Valid(values[i]) {
			compare(t, key, parse(t, values[i]), got)
		} else if got["kind"] != "RangeAllocation" { // which the API does not serve
			compare(t, key, served(t, api, got, stored.Header.Revision), got)
		}
	}
	if len(missing) > 0 {
		t.Errorf("not shown: %v", slices.Collect(maps.Keys(missing)))
	}
	t.Logf("%d objects of %d kinds", len(values), len(kinds))
}

// served returns the API server's JSON of an object at a revision, without the resourceVersion, which is not stored.
func served(t *testing.T, api *kube.APIServer, object kube.Object, revision int64) kube.Object {
	t.Helper()
	path, err := collection(api, object)
	harness.Must(t, err)
	query := fmt.Sprintf("?resourceVersionMatch=Exact&resourceVersion=%d", revision)
	for _, item := range kube.List[json.RawMessage](api, path+query) {
		if found := parse(t, item); metadata(found)["uid"] == metadata(object)["uid"] {
			found["apiVersion"], found["kind"] = object["apiVersion"], object["kind"]
			delete(metadata(found), "resourceVersion")
			return found
		}
	}
	t.Fatalf("%s does not have %v", path, metadata(object))
	return nil
}

// The module k8s.io/api has an object of each kind with all fields set, in protobuf and in JSON.
func TestEachFieldOfEachStoredKindIsKnown(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "node")
	var module struct{ Dir string }
	output(t, &module, nil, "go", "-C", t.TempDir(), "mod", "download", "-json", "k8s.io/api@v0.34.3")
	stable := regexp.MustCompile(`\.v\d\.|^resource.*v1beta2|^flowcontrol.*v1beta3|v1beta1\.(IPAddress|ServiceCIDR)`)
	neverStored := regexp.MustCompile(`^(admission\.|apidiscovery|authentication|authorization)|` +
		`(Options|\.API\w+|\.Status|\.SerializedReference|\.PodStatusResult|\.WatchEvent)\.pb$`)
	var files []string
	var values [][]byte
	for _, file := range harness.Glob(t, filepath.Join(module.Dir, "testdata", "HEAD", "*.pb")) {
		if name := filepath.Base(file); stable.MatchString(name) && !neverStored.MatchString(name) {
			files, values = append(files, strings.TrimSuffix(file, ".pb")), append(values, read(t, file))
		}
	}
	if len(files) < 60 {
		t.Fatalf("only %d kinds in %s", len(files), module.Dir)
	}
	for i, got := range shown(t, harness.StartSubject(t, "--enable-ui"), values) {
		compare(t, filepath.Base(files[i]), parse(t, read(t, files[i]+".json")), got)
	}
	t.Logf("%d kinds", len(files))
}
