# Completes Maven's bill of materials. dist/bill-of-materials describes each Linux archive in $archives.

def extract($pattern): match($pattern).captures[0].string // error("nothing matches \($pattern)");

def version_of($name): first(.components[] | select(.name == $name).version) // error("the bill lacks \($name)");

def apache: [{license: {id: "Apache-2.0"}}];

def runtime:
  (.runtime | extract("JAVA_VERSION=\"(.*)\"")) as $version
  | {
      type: "platform", name: "openjdk", $version,
      description: "The Java runtime, with the modules \(.runtime | extract("MODULES=\"(.*)\""))",
      purl: "pkg:generic/openjdk@\($version)?arch=\(.processor)",
      cpe: "cpe:2.3:a:oracle:openjdk:\($version):*:*:*:*:*:*:*",
      licenses: [{expression: "GPL-2.0-only WITH Classpath-exception-2.0"}]
    };

def roots:
  (.roots | extract("certifi ([0-9.]+)")) as $version
  | {
      type: "data", name: "certifi", $version, description: "Mozilla's root certificates",
      purl: "pkg:pypi/certifi@\($version)", licenses: [{license: {id: "MPL-2.0"}}]
    };

# BoringSSL has no releases. Its advisories name commits.
def boringssl:
  {
    name: "boringssl", version: ., purl: "pkg:github/google/boringssl@\(.)",
    cpe: "cpe:2.3:a:google:boringssl:\(.):*:*:*:*:*:*:*"
  };

def apr:
  {name: "apr", version: ., purl: "pkg:generic/apache/apr@\(.)", cpe: "cpe:2.3:a:apache:portable_runtime:\(.):*:*:*:*:*:*:*"};

# $linked has the libraries that are statically linked into the file.
def native($group; $name; $version; $linked):
  {
    "bom-ref": .path, type: "library", $group, $name, $version, description: "The native library \(.path)",
    purl: "pkg:maven/\($group)/\($name)@\($version)", hashes: [{alg: "SHA-256", content: .sha256}], licenses: apache,
    components: [$linked[] | {type: "library", licenses: apache} + .]
  };

def native_libraries($bom):
  . as {$tcnative, $conscrypt}
  | .libraries[]
  | if .path | contains("tcnative") then
      native("io.netty"; "netty-tcnative-boringssl-static"; $bom | version_of("netty-tcnative-classes");
        $tcnative | [(extract("BoringSSL-Revision: (\\w+)") | boringssl), (extract("Apr-Version: ([0-9.]+)") | apr)])
    elif .path | contains("conscrypt") then
      native("org.conscrypt"; "conscrypt-openjdk-uber"; $bom | version_of("conscrypt-openjdk-uber");
        [$conscrypt | extract("BoringSSL-Version: (\\w+)") | boringssl])
    else
      error("describe \(.path) in dist/bill-of-materials.jq")
    end;

. as $bom
| .metadata.component as $subject
| "pkg:generic/kvorum@\($subject.version)" as $purl
| ([$archives[] | runtime, roots, native_libraries($bom) | {"bom-ref": .purl} + .] | unique) as $added
| .metadata.component += {
    name: "kvorum", description: "Kvorum, a distributed key-value store that is compatible with etcd",
    $purl, "bom-ref": $purl
  }
| .components += $added
| (.dependencies[] | select(.ref == $subject["bom-ref"])) |= {ref: $purl, dependsOn: (.dependsOn + [$added[]["bom-ref"]])}
