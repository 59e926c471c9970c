// Steady is the client side of `bench/run steady`, `crowd` and `cold-tls`. It
// uses etcd's Go client, so the servers receive the frames that users send.
//
//	steady [-request KIND] [-rate N] [-keys N] [-value-size N] [-certificates DIR] URL...
//
// The program prints "ready". It then reads one command from each line of its
// standard input, and answers with one line of tab-separated fields:
//
//	healthy URL...  waits until one of these members is healthy
//	leader          answers with the leader's URL
//	phase NAME      counts the puts that are due from now on under NAME; the first phase starts the puts
//	stop            stops the puts, and waits for their responses
//	result NAME     after stop: puts, failed puts, p50, p99 and maximum in ms, and the first error
//	crowd N         connects N clients at once: lost streams, ms until all are served, and the first error
//	fill            puts a value to every key
//	handshakes N    gets /version on N new connections, one after another
//	list            after fill: reads all keys in one response
//
// A command that fails ends the program with status 1.
package main

import (
	"bufio"
	"crypto/tls"
	"flag"
	"fmt"
	"log"
	"net/url"
	"os"
	"strconv"
	"strings"

	"kvorum.dev/interop/certs"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("steady: ")
	request := flag.String("request", "put", "what is sent in place of each put: txn, get, event or progress")
	rate := flag.Int("rate", 1000, "puts per second")
	keys := flag.Int("keys", 10_000, "number of keys")
	valueBytes := flag.Int("value-size", 256, "bytes per value")
	certificates := flag.String("certificates", "", "create the files for mutual TLS in this `directory`, and use them")
	flag.Parse()
	for _, member := range flag.Args() {
		if parsed, err := url.Parse(member); err != nil || parsed.Hostname() != "127.0.0.1" {
			log.Fatalf("%s is not a URL on 127.0.0.1", member)
		}
	}
	members := cluster{urls: flag.Args()}
	if *certificates != "" {
		members.tls = mutualTLS(*certificates)
	}
	session := session{cluster: members, request: *request, rate: *rate, keys: *keys, value: strings.Repeat("v", *valueBytes)}
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		command, argument, _ := strings.Cut(lines.Text(), " ")
		answer, err := session.run(command, argument)
		if err != nil {
			log.Fatalf("%s: %v", lines.Text(), err)
		}
		fmt.Println(strings.ReplaceAll(answer, "\n", " "))
	}
}

func mutualTLS(dir string) *tls.Config {
	files, err := certs.Write(dir)
	if err != nil {
		log.Fatal(err)
	}
	config, err := files.ClientConfig()
	if err != nil {
		log.Fatal(err)
	}
	return config
}

// session is the state between commands.
type session struct {
	cluster    cluster
	request    string
	rate, keys int
	value      string
	load       *load // nil before the first phase
}

func (s *session) run(command, argument string) (string, error) {
	switch {
	case command == "healthy":
		return "", s.cluster.awaitHealthy(strings.Fields(argument))
	case command == "leader":
		return s.cluster.leader()
	case command == "crowd":
		clients, err := strconv.Atoi(argument)
		if err != nil {
			return "", err
		}
		return crowd(s.cluster, clients)
	case command == "fill":
		return "", s.cluster.fill(s.keys, s.value)
	case command == "handshakes":
		count, err := strconv.Atoi(argument)
		if err != nil {
			return "", err
		}
		return "", s.cluster.handshakes(count)
	case command == "list":
		return "", s.cluster.list(s.keys * len(s.value))
	case command == "phase" && s.load == nil:
		request, err := s.cluster.requester(s.request, s.keys, s.value)
		if err != nil {
			return "", err
		}
		s.load = startLoad(s.rate, argument, request)
	case command == "phase":
		s.load.begin(argument)
	case command == "stop" && s.load != nil:
		s.load.stop()
	case command == "result" && s.load != nil && s.load.phases[argument] != nil:
		return s.load.phases[argument].String(), nil
	default:
		return "", fmt.Errorf("unknown command or phase")
	}
	return "", nil
}
