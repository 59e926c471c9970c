package launch

import (
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

type machine struct{ harness.Machine }

// boot starts a machine with the newest build.
func boot(t *testing.T) machine {
	t.Helper()
	harness.LongTier(t)
	harness.Needs(t, "curl", "ip", "systemctl")
	return machine{harness.Boot(t, filepath.Join("testdata", "boot-systemd"), built(), t.TempDir())}
}

// tryUnits runs the server as `etcd.service`, then the tools as `tools.service`, both with the settings $1. It prints
// what has worked, and the journal. With $2, the server has the archive's unit. $3 is the commands of the tools.
const tryUnits = `rm -rf /var/lib/etcd /var/lib/private /etc/units/etcd.service.d
systemctl reset-failed
base='[Service]
User=etcd
StateDirectory=etcd
WorkingDirectory=/var/lib/etcd'
printf '%s\n' "$base" Type=notify ExecStart=etcd Environment=ETCD_DATA_DIR=data >/etc/units/etcd.service
[ -z "$2" ] || cp /opt/kvorum/share/etcd.service /etc/units
mkdir /etc/units/etcd.service.d
printf '%s\n' [Service] Restart=no "$1" >/etc/units/etcd.service.d/test.conf
printf '%s\n' "$base" Type=oneshot Environment=ETCDCTL_COMMAND_TIMEOUT=30s "$1" "$3" >/etc/units/tools.service
systemctl daemon-reload
journal() { journalctl --sync; journalctl -q -o cat --cursor-file=/run/cursor; }
journal >/dev/null
systemctl start etcd 2>/dev/null || true
if systemctl -q is-active etcd; then
  inside="nsenter --net --target $(systemctl show --value -p MainPID etcd)"
  $inside curl -sSf -o /dev/null localhost:2379/metrics -o /dev/null localhost:2379/health || true
fi
systemctl start tools 2>/dev/null && echo 'the tools have worked'
systemctl -q is-active etcd && echo 'the server has worked'
systemctl stop etcd
journal`

// work reads a key after a commit, because that asks the kernel whether its page is in memory.
const work = `ExecStart=etcdctl put key value
ExecStart=etcdctl lock name /bin/true
ExecStart=etcdctl defrag
ExecStart=etcdctl get key
ExecStart=etcdctl snapshot save saved
ExecStart=etcdutl snapshot restore saved --data-dir restored
ExecStart=bolt check restored/member/snap/db`

func (m machine) try(settings, archivesUnit, tools string) string {
	o := m.Run(tryUnits, strings.ReplaceAll(settings, "; ", "\n"), archivesUnit, tools)
	return o.Stdout + o.Stderr
}

func mustWork(t *testing.T, output string) {
	t.Helper()
	if !strings.Contains(output, "the tools have worked\nthe server has worked\n") ||
		strings.Contains(output, "ignoring") || strings.Contains(output, `"level":"error"`) {
		t.Error(output)
	}
}

// The table of docs/operating/services.md. Settings that only take something away share a row.
func TestUnderSystemdTheProgramsWorkOrNameTheSetting(t *testing.T) {
	m := boot(t)
	for _, settings := range []string{
		"ProtectSystem=strict; ProtectHome=yes; ProtectHostname=yes; ProtectClock=yes; ProtectKernelTunables=yes; " +
			"ProtectKernelModules=yes; ProtectKernelLogs=yes; ProtectControlGroups=yes; ProtectProc=invisible; " +
			"ProcSubset=pid; PrivateTmp=yes; PrivateDevices=yes; PrivateIPC=yes; PrivateUsers=yes; PrivateMounts=yes; " +
			"RestrictAddressFamilies=AF_INET AF_UNIX; RestrictNamespaces=yes; RestrictRealtime=yes; RestrictSUIDSGID=yes; " +
			"LockPersonality=yes; RemoveIPC=yes; KeyringMode=private; NoNewPrivileges=yes; CapabilityBoundingSet=; " +
			"SecureBits=noroot noroot-locked; SystemCallArchitectures=native; UMask=0077",
		"SystemCallFilter=@system-service",
		"SystemCallFilter=@system-service; SystemCallFilter=~@privileged @resources @aio @chown @clock @cpu-emulation " +
			"@debug @keyring @memlock @module @mount @obsolete @pkey @raw-io @reboot @setuid @swap",
		"DynamicUser=yes; User=passing",
		"NoExecPaths=/; ExecPaths=/opt/kvorum /usr; InaccessiblePaths=/sys /tmp; TemporaryFileSystem=/var:ro",
		"PrivateNetwork=yes; [Unit]; JoinsNamespaceOf=etcd.service; [Service]",
		"LimitAS=768M", "LimitAS=2G", "LimitAS=14G", "LimitDATA=320M",
		"LimitNOFILE=160; LimitNPROC=128; LimitFSIZE=128M; LimitSTACK=256K; LimitCORE=0; LimitMEMLOCK=0; LimitRSS=1M; " +
			"LimitLOCKS=0; LimitSIGPENDING=0; LimitMSGQUEUE=0; LimitNICE=0; LimitRTPRIO=0; LimitRTTIME=1; " +
			"Nice=5; CPUAffinity=0; CPUSchedulingPolicy=batch; IOSchedulingClass=idle; TimerSlackNSec=1ms; IgnoreSIGPIPE=no",
	} {
		t.Run(shortName(settings), func(t *testing.T) { mustWork(t, m.try(settings, "", work)) })
	}
	t.Run("the unit of the archive", func(t *testing.T) { mustWork(t, m.try("", "yes", work)) })

	// The server and the tool, if there is one, each name the first setting.
	const restore = "etcdutl snapshot restore /run/saved --data-dir "
	m.Run("cp /var/lib/etcd/saved /run; chmod 644 /run/saved; mkdir -m 777 /srv /home/data /tmp/logs")
	m.Run("ip address add 192.0.2.1/32 dev lo")
	for _, c := range []struct{ settings, tool string }{
		{"MemoryDenyWriteExecute=yes", "etcdctl version"},
		{"NoExecPaths=/opt/kvorum/runtime", "etcdctl version"},
		{"NoExecPaths=/opt/kvorum/runtime/lib", "bolt --help"},
		{"InaccessiblePaths=/proc", "etcdutl version"},
		{"LimitAS=256M", "etcdctl version"},
		{"LimitDATA=64M", "bolt --help"},
		{"LimitNPROC=8", "etcdctl version"},
		{"LimitNPROC=32", ""}, // enough for the JVM, but not for the member
		{"LimitNOFILE=150", ""},
		{"LimitFSIZE=1M", restore + "restored"},
		{"LimitMEMLOCK=64K; Environment=ETCD_MEMORY_MLOCK=true", ""},
		{"RestrictAddressFamilies=AF_UNIX; Environment=ETCDCTL_COMMAND_TIMEOUT=2s", "etcdctl get key"},
		{"ProtectSystem=strict; Environment=ETCD_WAL_DIR=/srv/wal", restore + "/srv/restored"},
		{"ProtectHome=yes; Environment=ETCD_WAL_DIR=/home/data/wal", restore + "/home/data/restored"},
		{"PrivateTmp=yes; Environment=ETCD_LOG_OUTPUTS=/tmp/logs/etcd", ""},
		{"PrivateNetwork=yes; Environment=ETCD_LISTEN_PEER_URLS=http://192.0.2.1:2380", ""},
		{"CapabilityBoundingSet=; Environment=ETCD_LISTEN_PEER_URLS=http://127.0.0.1:80", ""},
		{"UMask=0777", restore + "restored"},
	} {
		t.Run(shortName(c.settings), func(t *testing.T) {
			setting, _, _ := strings.Cut(c.settings, "=")
			command := "ExecStart=" + c.tool
			if c.tool == "" {
				command = "ExecStart=/bin/true"
			}
			output := m.try(c.settings, "", command)
			server, tool, _ := strings.Cut(output, "Starting tools.service")
			if !strings.Contains(server, setting+"=") || c.tool != "" && !strings.Contains(tool, setting+"=") {
				t.Error(output)
			}
		})
	}
}

func shortName(settings string) string {
	first, _, _ := strings.Cut(settings, ";")
	return strings.ReplaceAll(first, "/", "_")
}

func TestTheJournalGetsEtcdsFieldsAndPriorities(t *testing.T) {
	m := boot(t)
	for _, format := range []string{"json", "console"} {
		m.try("Environment=ETCD_LOG_OUTPUTS=systemd/journal ETCD_LOG_FORMAT="+format+" ETCD_NAME="+format, "yes", "ExecStart=/bin/true")
		for priority, message := range map[string]string{"4": "single port", "6": "closed etcd server"} {
			o := m.Run(`journalctl -t etcd -u etcd -o cat PRIORITY=$1 _TRANSPORT=journal | grep "$2" | tail -n 1`, priority, message)
			if o.Stdout == "" || strings.HasPrefix(o.Stdout, "{") != (format == "json") {
				t.Errorf("%s, priority %s: %q %s", format, priority, o.Stdout, o.Stderr)
			}
		}
	}
}

// The script is that of Debian's package, on a machine that seems to have no systemd.
func TestDebiansInitScriptStartsFindsAndStopsTheServer(t *testing.T) {
	harness.Needs(t, "/lib/init/init-d-script", "/sbin/start-stop-daemon")
	o := boot(t).Run(`mkdir -p /etc/init.d /var/lib/etcd; chown etcd /var/lib/etcd; ln -s /run /var/run
printf '%s\n' '#!/bin/sh /lib/init/init-d-script' NAME=etcd DAEMON=/usr/local/bin/etcd \
  'START_ARGS="--chuid etcd --make-pidfile --background"' 'export ETCD_DATA_DIR=/var/lib/etcd/default' >/etc/init.d/etcd
chmod +x /etc/init.d/etcd
mount -t tmpfs none /run
for action in start start restart; do
  /etc/init.d/etcd $action >&2
  etcdctl --dial-timeout=60s --command-timeout=60s put key value
  /etc/init.d/etcd status >&2
  [ "$(pgrep -x etcd)" = "$(cat /run/etcd.pid)" ] && cat /run/etcd.pid >>/tmp/pids
done
sort -u /tmp/pids | wc -l
/etc/init.d/etcd stop >&2
pgrep -x -r RSD etcd || echo stopped`)
	if o.Stdout != "OK\nOK\nOK\n2\nstopped\n" {
		t.Errorf("%s%s", o.Stdout, o.Stderr)
	}
}
