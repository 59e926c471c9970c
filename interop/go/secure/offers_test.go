package secure

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"kvorum.dev/interop/harness"
)

// offer is a handshake of openssl that leaves the server one choice.
type offer struct {
	client  string // a key of newKeys
	options string
}

// The options of `openssl req` by kind of key.
var newKeys = map[string]string{
	"rsa": "rsa:2048", "rsa-pss": "rsa-pss", "ed25519": "ed25519", "ed448": "ed448",
	"p224": "ec -pkeyopt group:P-224", "p256": "ec -pkeyopt group:P-256", "p384": "ec -pkeyopt group:P-384",
	"p521": "ec -pkeyopt group:P-521", "secp256k1": "ec -pkeyopt group:secp256k1",
}

// allOffers has each version, suite, group and signature scheme that openssl knows.
func allOffers(t *testing.T) (offers []offer) {
	for _, version := range []string{"-tls1", "-tls1_1", "-tls1_2", "-tls1_3"} {
		offers = append(offers, offer{"p256", version})
	}
	suites := harness.MustRun(t, "openssl", "ciphers", "-ciphersuites", "", "ALL:eNULL:!PSK:!SRP:@SECLEVEL=0")
	for suite := range strings.SplitSeq(strings.TrimSpace(suites), ":") {
		offers = append(offers, offer{"p256", "-tls1_2 -cipher " + suite + ":@SECLEVEL=0"})
	}
	for suite := range strings.FieldsSeq("128_GCM_SHA256 256_GCM_SHA384 128_CCM_SHA256 128_CCM_8_SHA256") {
		offers = append(offers, offer{"p256", "-tls1_3 -ciphersuites TLS_AES_" + suite})
	}
	offers = append(offers, offer{"p256", "-tls1_3 -ciphersuites TLS_CHACHA20_POLY1305_SHA256"})
	schemes := map[string][]string{"ed25519": {"ed25519"}, "ed448": {"ed448"}}
	for _, hash := range []string{"1", "224", "256", "384", "512"} {
		schemes["rsa"] = append(schemes["rsa"], "RSA+SHA"+hash)
		schemes["p256"] = append(schemes["p256"], "ECDSA+SHA"+hash)
		if hash >= "256" {
			schemes["rsa"] = append(schemes["rsa"], "rsa_pss_rsae_sha"+hash)
			schemes["rsa-pss"] = append(schemes["rsa-pss"], "rsa_pss_pss_sha"+hash)
		}
	}
	for _, version := range []string{"-tls1_2", "-tls1_3"} {
		for group := range strings.FieldsSeq("X25519 X448 P-192 P-224 P-256 P-384 P-521 secp256k1 brainpoolP256r1 " +
			"ffdhe2048 ffdhe3072 ffdhe4096 ffdhe6144 ffdhe8192") {
			offers = append(offers, offer{"rsa", version + " -groups " + group})
		}
		for key := range newKeys {
			offers = append(offers, offer{key, version})
			for _, scheme := range schemes[key] {
				offers = append(offers, offer{key, version + " -client_sigalgs " + scheme},
					offer{"p256", version + " -client_sigalgs ECDSA+SHA256 -sigalgs " + scheme})
			}
		}
	}
	return offers
}

// accepted returns the offers after which the member answers a request.
func accepted(m *harness.Member, dir string, offers []offer) (served []offer) {
	var lock sync.Mutex
	var running sync.WaitGroup
	for part := range slices.Chunk(offers, len(offers)/3+1) {
		running.Go(func() {
			for _, o := range part {
				// Without the system's CAs, openssl starts several times faster.
				line := fmt.Sprintf("openssl s_client -quiet -no-CAfile -no-CApath -no-CAstore -connect %s -cert %s -key %[2]s.key -cipher ALL:@SECLEVEL=0 %s",
					m.Endpoint(), filepath.Join(dir, o.client), o.options)
				if strings.Contains(harness.Run(patience, "GET /version HTTP/1.0\r\n\r\n", nil, strings.Fields(line)...).Stdout, "etcdserver") {
					lock.Lock()
					served = append(served, o)
					lock.Unlock()
				}
			}
		})
	}
	running.Wait()
	return served
}

func TestNeitherLibraryAcceptsAHandshakeThatEtcdRefuses(t *testing.T) {
	harness.Needs(t, "openssl")
	ca, dir := newAuthority(t, "ca"), t.TempDir()
	for name, options := range newKeys {
		harness.MustRun(t, strings.Fields(fmt.Sprintf(
			"openssl req -x509 -nodes -newkey %s -subj /CN=%s -out %s -keyout %[3]s.key -CA %s -CAkey %s -addext basicConstraints=CA:FALSE",
			options, name, filepath.Join(dir, name), ca.File, strings.TrimSuffix(ca.File, "pem")+"key"))...)
	}
	offers := allOffers(t)
	const required = "--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256," // without it, etcd does not start
	for i, form := range []struct{ key, flag, flagOfEtcd string }{
		{key: "rsa"},
		{key: "rsa", flag: "--cipher-suites=TLS_AES_128_GCM_SHA256,TLS_RSA_WITH_RC4_128_SHA", flagOfEtcd: "--tls-min-version=TLS1.3"},
		{key: "p256"}, {key: "p521"}, {key: "ed25519"},
		{key: "rsa", flag: "--tls-min-version=TLS1.3"},
		{key: "p256", flag: "--tls-max-version=TLS1.2"},
		{key: "rsa", flag: required + "TLS_AES_256_GCM_SHA384"},
		{key: "rsa", flag: required + "TLS_RSA_WITH_AES_128_CBC_SHA,TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA"},
		{key: "p256", flag: required + "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305,TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"},
	} {
		t.Run(fmt.Sprint(form.key, " ", i), func(t *testing.T) {
			if i >= 2 {
				harness.LongTier(t)
			}
			start := func(name, binary, flag string) *harness.Member {
				m := overTLS(t, name, binary, append(strings.Fields(flag), "--cert-file="+filepath.Join(dir, form.key),
					"--key-file="+filepath.Join(dir, form.key+".key"), "--trusted-ca-file="+ca.File, "--client-cert-auth")...)
				m.Env = append(os.Environ(), fmt.Sprintf("KVORUM_JAVA_OPTS=-Dkvorum.tls.native=%v", name != "JDK"))
				m.Start(t)
				return m
			}
			ofEtcd := accepted(start("etcd", harness.Reference(), cmp.Or(form.flagOfEtcd, form.flag)), dir, offers)
			for _, library := range []string{"BoringSSL", "JDK"} {
				ours := accepted(start(library, harness.Subject(), form.flag), dir, offers)
				t.Logf("of %d offers, etcd accepts %d, and %s %d", len(offers), len(ofEtcd), library, len(ours))
				t.Log("only etcd accepts", slices.DeleteFunc(slices.Clone(ofEtcd), func(o offer) bool { return slices.Contains(ours, o) }))
				if len(ours) < len(ofEtcd)*3/4 || len(ours) < 10 {
					t.Errorf("%s accepts too few offers: %v", library, ours)
				}
				for _, o := range ours {
					if !slices.Contains(ofEtcd, o) {
						t.Errorf("%s accepts %v", library, o)
					}
				}
			}
		})
	}
}
