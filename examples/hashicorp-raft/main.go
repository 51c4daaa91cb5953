// A key-value store on hashicorp/raft. Only the leader serves requests; the other nodes respond with 421 and its name.
//
//	GET /KEY            returns the value, or null
//	PUT /KEY            sets it to the request body
//	GET /               returns the name of the leader
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

var (
	id         = flag.String("id", "", "this node's name")
	members    = flag.String("members", "", "the Raft addresses of all nodes, as NAME=HOST:PORT,…")
	httpAddr   = flag.String("http", ":8080", "the address for clients")
	dataDir    = flag.String("data", "/data", "the data directory")
	localReads = flag.Bool("local-reads", false, "serve reads from any node's own state, which may be stale")
	noSync     = flag.Bool("no-sync", false, "do not fsync the log")
)

// A command is an entry of the log. Reads are commands too, which makes them linearizable.
type command struct {
	Key   string
	Value string // empty for a read
}

// The store is the replicated state machine. Its values are JSON texts.
type store struct {
	mutex  sync.Mutex
	values map[string]string
}

func (s *store) get(key string) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if value, found := s.values[key]; found {
		return value
	}
	return "null"
}

func (s *store) Apply(entry *raft.Log) any {
	var c command
	check(json.Unmarshal(entry.Data, &c))
	if c.Value != "" {
		s.mutex.Lock()
		s.values[c.Key] = c.Value
		s.mutex.Unlock()
	}
	return s.get(c.Key)
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return snapshot(maps.Clone(s.values)), nil
}

func (s *store) Restore(reader io.ReadCloser) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.values = map[string]string{}
	return json.NewDecoder(reader).Decode(&s.values)
}

type snapshot map[string]string

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}

func startRaft(state *store) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*id)
	config.LogLevel = "INFO"
	config.HeartbeatTimeout = 300 * time.Millisecond
	config.ElectionTimeout = 300 * time.Millisecond
	config.LeaderLeaseTimeout = 300 * time.Millisecond

	var cluster raft.Configuration
	var own string
	for _, member := range strings.Split(*members, ",") {
		name, address, _ := strings.Cut(member, "=")
		cluster.Servers = append(cluster.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(address)})
		if name == *id {
			own = address
		}
	}
	advertised, err := net.ResolveTCPAddr("tcp", own)
	check(err)
	transport, err := raft.NewTCPTransport(own, advertised, 3, time.Second, os.Stderr)
	check(err)
	db, err := raftboltdb.New(raftboltdb.Options{Path: filepath.Join(*dataDir, "raft.db"), NoSync: *noSync})
	check(err)
	snapshots, err := raft.NewFileSnapshotStore(*dataDir, 2, os.Stderr)
	check(err)
	node, err := raft.NewRaft(config, state, db, db, snapshots, transport)
	check(err)
	if err := node.BootstrapCluster(cluster).Error(); !errors.Is(err, raft.ErrCantBootstrap) {
		check(err)
	}
	return node
}

func main() {
	flag.Parse()
	state := &store{values: map[string]string{}}
	node := startRaft(state)
	leader := func() string {
		_, name := node.LeaderWithID()
		return string(name)
	}

	http.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, leader()) })
	http.HandleFunc("/{key}", func(w http.ResponseWriter, r *http.Request) {
		if *localReads && r.Method == http.MethodGet {
			io.WriteString(w, state.get(r.PathValue("key")))
			return
		}
		value, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		entry, _ := json.Marshal(command{r.PathValue("key"), string(value)})
		future := node.Apply(entry, time.Second)
		switch err := future.Error(); {
		case errors.Is(err, raft.ErrNotLeader):
			w.WriteHeader(http.StatusMisdirectedRequest)
			io.WriteString(w, leader())
		case err != nil:
			// After other errors, such as a loss of leadership, the entry may still be committed.
			http.Error(w, err.Error(), http.StatusInternalServerError)
		default:
			io.WriteString(w, future.Response().(string))
		}
	})
	check(http.ListenAndServe(*httpAddr, nil))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
