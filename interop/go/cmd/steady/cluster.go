package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	requestTimeout = 10 * time.Second
	// waitTimeout is long enough for a first start of bin/etcd, which builds.
	waitTimeout    = 5 * time.Minute
	healthInterval = 20 * time.Millisecond
	keyPrefix      = "/steady/"
)

func key(n int) string { return fmt.Sprintf("%s%09d", keyPrefix, n) }

// cluster is the members as a client sees them.
type cluster struct {
	urls []string
	tls  *tls.Config // nil without TLS
}

// client spreads its requests over all members, and avoids a member that is down.
func (c cluster) client() (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{
		Endpoints: c.urls, TLS: c.tls, Logger: zap.NewNop(),
		DialKeepAliveTime: 30 * time.Second, DialKeepAliveTimeout: 10 * time.Second,
	})
}

// awaitHealthy returns when the first of these members is healthy.
func (c cluster) awaitHealthy(urls []string) error {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: c.tls.Clone()}}
	defer client.CloseIdleConnections()
	outcomes := make(chan error, len(urls))
	for _, url := range urls {
		if !slices.Contains(c.urls, url) {
			return fmt.Errorf("%s is not a member", url)
		}
		go func() {
			err := get(ctx, client, url+"/health")
			for ; err != nil && ctx.Err() == nil; err = get(ctx, client, url+"/health") {
				time.Sleep(healthInterval)
			}
			outcomes <- err
		}()
	}
	return <-outcomes
}

// get fails unless the status is 200.
func get(ctx context.Context, client *http.Client, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, body)
	}
	return err
}

// leader is the URL of the leader.
func (c cluster) leader() (string, error) {
	client, err := c.client()
	if err != nil {
		return "", err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for ; ctx.Err() == nil; time.Sleep(healthInterval) {
		for _, url := range c.urls {
			if status, err := client.Status(ctx, url); err == nil && status.Leader == status.Header.MemberId {
				return url, nil
			}
		}
	}
	return "", errors.New("no member is the leader")
}
