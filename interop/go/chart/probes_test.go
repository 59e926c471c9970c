package chart

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"
)

type probe struct {
	HTTPGet                                         struct{ Path, Port string }
	PeriodSeconds, TimeoutSeconds, FailureThreshold int
	InitialDelaySeconds                             int
}

// prober runs the probes of one start of a container.
type prober struct {
	container container
	ip        string
	began     time.Time
	stop      context.CancelFunc

	ready atomic.Bool
	dead  atomic.Bool // a kubelet would kill the container
}

func startProber(ctx context.Context, c container, ip string) *prober {
	ctx, stop := context.WithCancel(ctx)
	p := &prober{container: c, ip: ip, began: time.Now(), stop: stop}
	go func() {
		starting, started := context.WithCancel(ctx)
		p.repeat(starting, c.StartupProbe, func(ok bool) {
			p.dead.Store(!ok)
			started()
		})
		go p.repeat(ctx, c.ReadinessProbe, p.ready.Store)
		p.repeat(ctx, c.LivenessProbe, func(ok bool) { p.dead.CompareAndSwap(false, !ok) })
	}()
	return p
}

// repeat reports each success, and each failure from the threshold on.
func (p *prober) repeat(ctx context.Context, probe probe, report func(ok bool)) {
	select {
	case <-time.After(time.Until(p.began.Add(time.Duration(probe.InitialDelaySeconds) * time.Second))):
	case <-ctx.Done():
	}
	ticks := time.Tick(time.Duration(probe.PeriodSeconds) * time.Second)
	for failures := 0; ctx.Err() == nil; {
		if p.run(probe) == nil {
			failures = 0
			report(true)
		} else if failures++; failures >= probe.FailureThreshold {
			report(false)
		}
		select {
		case <-ticks:
		case <-ctx.Done():
		}
	}
}

func (p *prober) run(probe probe) error {
	for _, port := range p.container.Ports {
		if port.Name == probe.HTTPGet.Port {
			client := &http.Client{Timeout: time.Duration(probe.TimeoutSeconds) * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
			return fetch(client, fmt.Sprintf("http://%s:%d%s", p.ip, port.ContainerPort, probe.HTTPGet.Path))
		}
	}
	return fmt.Errorf("there is no port named %q", probe.HTTPGet.Port)
}

func fetch(client *http.Client, url string) error {
	response, err := client.Get(url)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", url, response.Status)
	}
	return nil
}
