package secure

import (
	"os"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// admit creates a user that may read only the key with the user's name.
func admit(t *testing.T, m *harness.Member, user string) {
	for _, line := range []string{"put U v", "user add U:pw-U", "role add U", "role grant-permission U read U", "user grant-role U U"} {
		run(t, m, strings.Fields("--user=root:pw "+strings.ReplaceAll(line, "U", user))...)
	}
}

func enableAuth(t *testing.T, m *harness.Member) {
	run(t, m, "user", "add", "root:pw")
	run(t, m, "auth", "enable")
}

func mustKnow(t *testing.T, m *harness.Member, users ...string) {
	t.Helper()
	for _, user := range users {
		for line, want := range map[string]string{
			"--user=U:pw-U get U": "\nv\n", "--user=U:pw-U put U w": "permission denied", "--user=U:pw-U get x": "permission denied",
			"--user=U:wrong get U": "authentication failed", "get U": "user name is empty",
		} {
			words := strings.Fields(strings.ReplaceAll(line, "U", user))
			o := harness.RunAcrossElections(t, harness.Etcdctl(m.Endpoint(), words...))
			if !strings.Contains(o.Stdout+o.Stderr, want) {
				t.Errorf("%v at %s: no %q in\n%s%s", words, m.Binary, want, o.Stdout, o.Stderr)
			}
		}
	}
}

func TestEachAnswersTheUsersOfTheOthersDirectory(t *testing.T) {
	m := harness.StartSubject(t, "--bcrypt-cost=4")
	enableAuth(t, m)
	admit(t, m, "ann")
	m.Kill()
	m.Binary = harness.Reference()
	m.Start(t)
	mustKnow(t, m, "ann")
	admit(t, m, "bob")
	m.Kill()
	m.Binary = harness.Subject()
	m.Start(t)
	mustKnow(t, m, "ann", "bob")
}

func TestMembersOfBothKindsShareUsersAndTokens(t *testing.T) {
	key := newAuthority(t, "ca").issue(t, "tokens", nil, nil).Key
	for _, tokens := range []string{"simple", "jwt,sign-method=ES256,priv-key=" + key} {
		kind, _, _ := strings.Cut(tokens, ",")
		t.Run(kind, func(t *testing.T) {
			if kind != "simple" {
				harness.LongTier(t)
			}
			members := cluster(t, []string{"--peer-auto-tls", "--bcrypt-cost=4", "--auth-token=" + tokens}, harness.Subject(), harness.Reference())
			enableAuth(t, members[0])
			for i, user := range []string{"ann", "bob"} {
				one, other := members[i], members[1-i]
				admit(t, one, user)
				var token string
				client := one.Client(t)
				harness.Await(t, "a token", func() error { // an election may fail the call
					login, err := client.Authenticate(t.Context(), user, "pw-"+user)
					if err == nil {
						token = login.Token
					}
					return err
				})
				mustKnow(t, other, user)
				run(t, other, "--auth-jwt-token="+token, "get", user)
			}
		})
	}
}

func TestNoPageTellsASecret(t *testing.T) {
	m := harness.NewMember(t, "ours", harness.Subject(), "--enable-pprof", "--log-level=debug", "--discovery-password=hush-flag")
	m.Env = append(os.Environ(), "PASSWORD=hush-variable")
	m.Start(t)
	run(t, m, "user", "add", "ann:hush-user")
	for _, path := range []string{"/metrics", "/debug/vars", "/debug/pprof/cmdline", "/debug/pprof/goroutine",
		"/debug/pprof/heap", "/debug/pprof/profile?seconds=1", "/debug/pprof/trace"} {
		if page := harness.Page(t, m.Endpoint(), path); len(page) < 100 || strings.Contains(page, "hush-") {
			t.Errorf("%s tells one, or nothing: %.100q", path, page)
		}
	}
	if strings.Contains(m.Process().Output(), "hush-") {
		t.Error("the log tells one")
	}
}
