// The counterpart of packed-peer.ts for hashicorp/memberlist, with the same input and output.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand"
	"net/netip"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// Serf's interval. memberlist alone doesn't heal a long partition.
const reconnectEvery = 30 * time.Second

var (
	compress = flag.Bool("compress", true, "compress messages, as memberlist does by default")
	options  struct {
		Members []*member
		Seed    string
		Secret  []byte
		BatchMs time.Duration
	}
	version atomic.Int32
	mutex   sync.Mutex // Guards changes, and each member's failed.
	changes [][4]any
)

type member struct {
	Member  int
	Name    string
	Bind    netip.AddrPort
	DelayMs int64
	Tags    [2]string
	list    *memberlist.Memberlist
	failed  map[string]bool // By address.
}

func main() {
	flag.Parse()
	must(json.Unmarshal([]byte(flag.Arg(0)), &options))
	fmt.Println("ready")
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch line := input.Text(); line {
		case "tags":
			update(1)
		case "offers":
			update(2)
		default:
			start(line)
		}
	}
}

func start(line string) {
	var startMs int64
	_, err := fmt.Sscanf(line, "start %d", &startMs)
	must(err)
	for _, m := range options.Members {
		time.AfterFunc(time.Until(time.UnixMilli(startMs+m.DelayMs)), func() {
			m.create()
			m.stayJoined()
		})
	}
}

func update(to int32) {
	version.Store(to)
	for _, m := range options.Members {
		go m.list.UpdateNode(0) // It blocks until the broadcast is over.
	}
}

func (m *member) create() {
	config := memberlist.DefaultLANConfig()
	config.Name = m.Name
	config.BindAddr, config.BindPort = m.Bind.Addr().String(), int(m.Bind.Port())
	config.AdvertiseAddr, config.AdvertisePort = config.BindAddr, config.BindPort
	config.SecretKey, config.EnableCompression = options.Secret, *compress
	config.Delegate, config.Events, config.LogOutput = m, m, io.Discard
	m.failed = map[string]bool{}
	list, err := memberlist.Create(config)
	must(err)
	m.list = list
}

func (m *member) stayJoined() {
	for m.Bind.String() != options.Seed {
		if _, err := m.list.Join([]string{options.Seed}); err == nil {
			break
		}
		time.Sleep(time.Second)
	}
	// Spreads the attempts, as in a fleet whose members started at different times.
	time.Sleep(time.Duration(rand.Int63n(int64(reconnectEvery))))
	for ; ; time.Sleep(reconnectEvery) {
		m.list.Join(m.pickFailed(m.list.NumMembers()))
	}
}

// Picks a failed member with the probability failed / alive, as Serf does.
func (m *member) pickFailed(alive int) []string {
	mutex.Lock()
	defer mutex.Unlock()
	if rand.Intn(max(1, alive)) < len(m.failed) {
		for address := range m.failed {
			return []string{address}
		}
	}
	return nil
}

func (m *member) NodeMeta(int) []byte {
	if v := version.Load(); v < 2 {
		return []byte(m.Tags[v])
	}
	// An offer is part of the metadata, which is always sent whole.
	return []byte("2" + m.Tags[1][1:] + " search:8080")
}

func (m *member) NotifyJoin(node *memberlist.Node)   { m.report(node, true) }
func (m *member) NotifyUpdate(node *memberlist.Node) { m.report(node, true) }
func (m *member) NotifyLeave(node *memberlist.Node)  { m.report(node, false) }

// The rest of memberlist.Delegate carries application data, of which there is none.
func (*member) NotifyMsg([]byte)                {}
func (*member) GetBroadcasts(int, int) [][]byte { return nil }
func (*member) LocalState(bool) []byte          { return nil }
func (*member) MergeRemoteState([]byte, bool)   {}

// Decodes the name and the tag like memberOf and versionOf in views.ts.
func (m *member) report(node *memberlist.Node, isListed bool) {
	other, err := strconv.Atoi(node.Name[len(node.Name)-5:])
	must(err)
	mutex.Lock()
	defer mutex.Unlock()
	if isListed {
		delete(m.failed, node.Address())
	} else {
		m.failed[node.Address()] = true
	}
	changes = append(changes, [4]any{m.Member, other, isListed, node.Meta[0] - '0'})
	if len(changes) == 1 {
		time.AfterFunc(options.BatchMs*time.Millisecond, printChanges)
	}
}

func printChanges() {
	mutex.Lock()
	defer mutex.Unlock()
	must(json.NewEncoder(os.Stdout).Encode(changes))
	changes = changes[:0]
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
