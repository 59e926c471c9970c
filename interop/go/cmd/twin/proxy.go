package main

import (
	"net/http"
	"net/http/httputil"
	"net/url"
)

// serveProxy runs the reverse proxy of Go's library, with HTTP/2 on both sides.
func serveProxy(address, member string) error {
	var protocols http.Protocols
	protocols.SetUnencryptedHTTP2(true)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: member})
	proxy.Transport = &http.Transport{Protocols: &protocols}
	proxy.FlushInterval = -1
	server := http.Server{Addr: address, Handler: proxy, Protocols: &protocols}
	return server.ListenAndServe()
}
