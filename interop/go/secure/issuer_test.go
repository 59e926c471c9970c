package secure

import (
	"crypto"
	"crypto/hmac"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

type claims = map[string]any

// issuer signs tokens. Its identity file has its key, and some mappings.
type issuer struct {
	key  *rsa.PrivateKey
	file string
}

const identityFile = `issuers:
  - issuer: https://issuer.example
    audience: etcd
    keys-file: keys.json
    subjects:
      - {name: "shop:orders", user: app}
      - {name: "shop:gone", user: nobody}
      - {name: "operator", user: root}
      - {prefix: "staff:", user: admin}
certificates:
  - {prefix: "spiffe://example.org/shop/", user: app}
  - {prefix: "spiffe://example.org/staff/", user: admin}
`

func newIssuer(t *testing.T) issuer {
	dir := t.TempDir()
	i := issuer{must(rsa.GenerateKey(rand.Reader, 2048)), filepath.Join(dir, "identities.yaml")}
	keys := fmt.Sprintf(`{"keys": [{"kty": "RSA", "kid": "1", "e": "AQAB", "n": %q}]}`, encoded(i.key.N.Bytes()))
	harness.Must(t, os.WriteFile(filepath.Join(dir, "keys.json"), []byte(keys), 0o600))
	harness.Must(t, os.WriteFile(i.file, []byte(identityFile), 0o600))
	return i
}

func encoded(bytes []byte) string { return base64.RawURLEncoding.EncodeToString(bytes) }

// token is valid for the user app, except for the changes of its header and its claims.
func (i issuer) token(headerChanges, changes claims) string {
	header := claims{"alg": "RS256", "kid": "1"}
	payload := claims{"iss": "https://issuer.example", "aud": []string{"etcd"}, "sub": "shop:orders", "exp": time.Now().Add(time.Hour).Unix()}
	maps.Copy(header, headerChanges)
	maps.Copy(payload, changes)
	signed := encoded(must(json.Marshal(header))) + "." + encoded(must(json.Marshal(payload)))
	switch header["alg"] {
	case "none":
		return signed + "."
	case "HS256": // with the public key as the secret
		mac := hmac.New(sha256.New, i.key.N.Bytes())
		mac.Write([]byte(signed))
		return signed + "." + encoded(mac.Sum(nil))
	}
	digest := sha256.Sum256([]byte(signed))
	return signed + "." + encoded(must(rsa.SignPKCS1v15(rand.Reader, i.key, crypto.SHA256, digest[:])))
}
