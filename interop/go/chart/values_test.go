package chart

import (
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
	"sigs.k8s.io/yaml"
)

const allValues = "--values=testdata/all-values.yaml"

func template(t *testing.T, flags ...string) harness.Outcome {
	return helm(t, os.DevNull, append([]string{"template", "kvorum", chartDir()}, flags...)...)
}

func podTemplate(t *testing.T, flags ...string) manifest {
	var set struct{ Spec struct{ Template manifest } }
	harness.Must(t, yaml.Unmarshal([]byte(harness.Succeeded(t, template(t, append(flags, "--show-only=templates/statefulset.yaml")...))), &set))
	return set.Spec.Template
}

func TestTheChartPassesLint(t *testing.T) {
	harness.Succeeded(t, helm(t, os.DevNull, "lint", "--strict", chartDir()))
	harness.Succeeded(t, helm(t, os.DevNull, "lint", "--strict", chartDir(), allValues))
	harness.Succeeded(t, helm(t, os.DevNull, "lint", "--strict", chartDir(), allValues, "--set=readReplicas=2"))
	harness.Succeeded(t, helm(t, os.DevNull, "lint", "--strict", chartDir(), "--set=admissionPolicy.enabled=true", "--kube-version=1.34"))
}

func TestAResizeInPlaceRestartsTheMember(t *testing.T) {
	for version, want := range map[string]string{"1.26": "[]", "1.34": "[{cpu RestartContainer} {memory RestartContainer}]"} {
		if got := fmt.Sprint(podTemplate(t, "--kube-version="+version).Spec.Containers[0].ResizePolicy); got != want {
			t.Errorf("Kubernetes %s: %s", version, got)
		}
	}
}

func TestAPodRunsOnlyTheServerOfThisVersion(t *testing.T) {
	pom, err := os.ReadFile(filepath.Join(harness.Root(), "pom.xml"))
	harness.Must(t, err)
	var project struct {
		Version string `xml:"properties>revision"`
	}
	harness.Must(t, xml.Unmarshal(pom, &project))
	spec := podTemplate(t).Spec
	c := spec.Containers[0]
	if !strings.HasSuffix(c.Image, ":"+project.Version) {
		t.Errorf("the image is %s: set the versions in Chart.yaml to %s", c.Image, project.Version)
	}
	if len(spec.Containers) != 1 || spec.InitContainers != nil || c.Lifecycle != nil || !slices.Equal(c.Command, []string{"etcd"}) {
		t.Errorf("the pod runs more than the server: %+v", spec)
	}
	if !c.SecurityContext.ReadOnlyRootFilesystem {
		t.Error("the root file system is writable")
	}
}

// A disruption budget counts a pod as soon as it is ready, so only the probe can make a drain pause.
func TestAVotersReadinessIsDelayedOnEveryKubernetes(t *testing.T) {
	for _, version := range []string{"1.25", "1.33.9-eks-1", "1.34.0-gke.1", "1.37"} {
		probe := podTemplate(t, "--set=minReadySeconds=45", "--kube-version="+version).Spec.Containers[0].ReadinessProbe
		if probe.InitialDelaySeconds != 45 {
			t.Errorf("on Kubernetes %s, the readiness probe is %+v", version, probe)
		}
	}
}

// A switchover or a recovery can make the read replicas voters, and a recovery may need the backup.
func TestClusterCommandsPrepareTheReadReplicasToVote(t *testing.T) {
	if text := harness.Succeeded(t, template(t, "--set=readReplicas=3")); strings.Contains(text, "--cluster-commands") {
		t.Error("the commands are allowed by default")
	}
	values := "--set=clusterCommands=true,readReplicas=3,minReadySeconds=45,backup.url=s3://bucket"
	text := harness.Succeeded(t, template(t, values))
	for _, line := range []string{"- --cluster-commands\n", "--backup-url=s3://bucket", "initialDelaySeconds: 45\n"} {
		if count := strings.Count(text, line); count != 2 {
			t.Errorf("%d of the 2 StatefulSets have %q", count, line)
		}
	}
}

func TestRequiredZonesAreAtLeastThree(t *testing.T) {
	// Kubernetes refuses minDomains in a constraint that is only preferred.
	for zones, want := range map[string]float64{"required": 3, "preferred": 0} {
		constraint := podTemplate(t, "--set=spread.zones="+zones).Spec.TopologySpreadConstraints[0]
		if got, _ := constraint["minDomains"].(float64); got != want {
			t.Errorf("with %s zones, the constraint is %v", zones, constraint)
		}
	}
}

func TestOnlyTheAdmissionPolicyNeedsRightsBeyondTheNamespace(t *testing.T) {
	const group = "admissionregistration.k8s.io"
	if strings.Contains(harness.Succeeded(t, template(t)), group) {
		t.Error("the default values have an admission policy")
	}
	if !strings.Contains(harness.Succeeded(t, template(t, "--set=admissionPolicy.enabled=true", "--kube-version=1.34")), group) {
		t.Error("there is no admission policy")
	}
	refused(t, template(t, "--set=admissionPolicy.enabled=true", "--kube-version=1.33"), "needs Kubernetes 1.34")
}

func TestOnlyALoneMemberGetsClientsBeforeItsDelayedReadiness(t *testing.T) {
	for replicas, want := range map[string]bool{"1": true, "3": false} {
		var first struct {
			Spec struct {
				ClusterIP                string
				PublishNotReadyAddresses bool
			}
		}
		services := harness.Succeeded(t, template(t, "--set=replicas="+replicas, "--show-only=templates/services.yaml"))
		harness.Must(t, yaml.Unmarshal([]byte(services), &first))
		if first.Spec.ClusterIP == "None" || first.Spec.PublishNotReadyAddresses != want {
			t.Errorf("with %s replicas, the service is %+v", replicas, first.Spec)
		}
	}
}

func TestOptionalValuesMayBeNull(t *testing.T) {
	nulls := "readReplicas=null,admissionPolicy=null,backup=null,podLabels=null,podAnnotations=null,extraArgs=null,image.tag=null,persistence.storageClass=null,tls.peer.issuerRef=null"
	if got, want := harness.Succeeded(t, template(t, "--set", nulls)), harness.Succeeded(t, template(t)); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestLargeNumbersHaveNoExponent(t *testing.T) {
	flags := podTemplate(t, allValues).Spec.Containers[0].Args
	for _, flag := range []string{"--quota-backend-bytes=8589934592", "--auto-compaction-retention=10000000"} {
		if !slices.Contains(flags, flag) {
			t.Errorf("%s is not in %v", flag, flags)
		}
	}
}

func TestBadValuesAreRefusedByName(t *testing.T) {
	for _, c := range []struct{ values, message string }{
		{"replicas=2", "replicas"},
		{"readReplicas=16", "readReplicas"},
		{"readReplicas=-1", "readReplicas"},
		{"readReplicas=0,extraArgs={--max-learners=3}", "the chart controls --max-learners"},
		{"extraArgs={--read-replica}", "the chart controls --read-replica"},
		{"clusterCommands=on", "clusterCommands"},
		{"spread=null", "schema"},
		{"replicaCount=3", "replicaCount"},
		{"fullnameOverride=a.b", "fullnameOverride"},
		{"image.repository=kvorum:1", "repository"},
		{"quotaBackendBytes=2Gi", "quotaBackendBytes"},
		{"autoCompaction.retention=1d", "retention"},
		{"autoCompaction.mode=revision", "retention"},
		{"resources.limits.memory=512m", "memory"},
		{"persistence.directory=../tmp", "directory"},
		{"tls.peer.issuerRef.kind=Issuer", "issuerRef"},
		{"tls.peer.issuerRef.name=a,tls.peer.secretName=b", "either secretName or issuerRef"},
		{"tls.client.extraDnsNames={a}", "needs issuerRef"},
		{"backup.url=gs://bucket", "url"},
		{"backup.url=s3://key:secret@bucket", "url"},
		{"backup.retention=168", "retention"},
		{"backup.retention=6M", "retention"},
		{"backup.interval=0s", "interval"},
		{"backup.keySecretName=a", "needs backup.url"},
		{"backup.autoRestore=true", "autoRestore needs backup.url"},
		{"backup.url=file:///backup", "needs backup.claimName"},
		{"backup.url=file:///backup/../tmp,backup.claimName=a", "must be file:///backup"},
		{fileBackup + ",backup.credentialsSecretName=a", "credentialsSecretName needs"},
		{fileBackup + ",extraArgs={--backup-url=s3://bucket}", "the chart controls --backup-url"},
		{"backup.url=s3://bucket,backup.serviceAccountName=a,backup.serviceAccountAnnotations.a=b", "not both"},
		{"extraArgs={--log-level debug}", "extraArgs"},
		{"extraArgs={--data-dir=/tmp}", "the chart controls --data-dir"},
		{"extraArgs={--force-new-cluster}", "the chart controls --force-new-cluster"},
		{"extraEnv[0].name=ETCD_INITIAL_CLUSTER_STATE", "the chart controls ETCD_INITIAL_CLUSTER_STATE"},
		{`podLabels.app\.kubernetes\.io/name=a`, "the chart controls app.kubernetes.io/name"},
		{`podAnnotations.kvorum\.dev/force-new-cluster=t`, "a separate cluster"},
	} {
		t.Run(c.values, func(t *testing.T) { refused(t, template(t, "--set", c.values), c.message) })
	}
}

func TestKubernetesCreatesPodsForAllValuesAndOddNames(t *testing.T) {
	isolated(t, func() {
		api := startAPIServer(t)
		names := []string{"true", "123", strings.Repeat("x", 45), oddName, oddName[:52] + "y"}
		for _, name := range names {
			harness.Succeeded(t, helm(t, api.Kubeconfig, "install", name, chartDir(), allValues, "--set=readReplicas=7,admissionPolicy.enabled=true"))
		}
		for _, set := range list[statefulSet](api, inGroup("apps")+"/statefulsets") {
			harness.Await(t, "the last pod", func() error { return api.Call("GET", core+"/pods/"+set.Metadata.Name+"-6", nil, nil) })
		}
		if monitors := list[object](api, inGroup("monitoring.coreos.com")+"/servicemonitors"); len(monitors) != 2*len(names) {
			t.Errorf("%d releases have %d ServiceMonitors", len(names), len(monitors))
		}
	})
}
