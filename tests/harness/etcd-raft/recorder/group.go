package main

import (
	"fmt"
	"sort"
	"strings"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

type link struct{ from, to uint64 }

// `12` is the link from node 1 to node 2.
func linkOf(word string) link {
	return link{uint64(word[0] - '0'), uint64(word[1] - '0')}
}

// The nodes and their network.
type group struct {
	nodes    []*node
	inFlight []raftpb.Message
	faults   map[link]string
	// All committed entries.
	history []string
	// The members after the last change that a node has applied, and the index of that change.
	members    map[uint64]bool
	lastChange uint64
	// Whether a mistake of etcd 3.4 has changed the outcome.
	isUnusable bool
	// What `changes` has described last, by node.
	described []map[string]string
	logs      [][]string
}

// The first word says how many nodes vote at the start. Each other word is a node: its election timeout, and `!` if it campaigns without pre-votes.
func newGroup(setup []string) *group {
	g := &group{faults: map[link]string{}}
	var voters []uint64
	for id := 1; id <= numbers(setup[:1])[0]; id++ {
		voters = append(voters, uint64(id))
	}
	for i, word := range setup[1:] {
		timeout := numbers([]string{strings.TrimSuffix(word, "!")})[0]
		g.nodes = append(g.nodes, newNode(uint64(i+1), timeout, !strings.HasSuffix(word, "!"), voters))
		g.described = append(g.described, map[string]string{})
		g.logs = append(g.logs, nil)
	}
	g.members = g.nodes[0].members()
	return g
}

// Does all work that the node has after an event.
func (g *group) handleReady(n *node) {
	for n.raw != nil && n.raw.HasReady() {
		led := n.leads()
		ready := n.raw.Ready()
		g.inFlight = append(g.inFlight, n.handle(ready)...)
		g.remember(n, ready.CommittedEntries)
		// A host stops a leader that votes no more. Here it starts again, as a follower.
		if led && !n.votes() {
			n.start()
		}
	}
}

// Notes what a node has applied.
func (g *group) remember(n *node, applied []raftpb.Entry) {
	for _, entry := range applied {
		g.history = append(g.history[:entry.Index-1], describeEntry(entry))
		if entry.Type == raftpb.EntryConfChangeV2 && entry.Index > g.lastChange {
			g.lastChange = entry.Index
			g.members = n.members()
		}
	}
}

// A node that does not lead ticks, but not any more after its election timeout has elapsed: the answers of the others can restart its timer.
func (g *group) tick(n *node, ticks int) {
	sent := len(g.inFlight)
	for i := 0; i < ticks && !n.leads() && len(g.inFlight) == sent; i++ {
		n.tick()
		g.handleReady(n)
	}
}

// Delivers all messages, in rounds: those that are sent meanwhile belong to the next round.
func (g *group) deliver() {
	for len(g.inFlight) > 0 {
		round := g.inFlight
		g.inFlight = nil
		sort.SliceStable(round, func(i, j int) bool {
			return round[i].To < round[j].To || (round[i].To == round[j].To && round[i].From < round[j].From)
		})
		for _, message := range round {
			g.receive(message)
		}
	}
}

func (g *group) receive(message raftpb.Message) {
	to := g.nodes[message.To-1]
	if message.Type == raftpb.MsgSnap && isMisunderstood(message) {
		g.isUnusable = true
	}
	fault := g.faults[link{message.From, message.To}]
	if to.raw == nil || fault == "cut" {
		g.reportLoss(message)
		return
	}
	copies := 1
	if fault == "double" {
		copies = 2
	}
	for ; copies > 0; copies-- {
		// An error says that the sender is no member any more.
		_ = to.raw.Step(message)
		g.handleReady(to)
	}
}

// etcd 3.4 ignores a snapshot if the receiver votes only in the old configuration. Later versions do not.
func isMisunderstood(message raftpb.Message) bool {
	confState := message.Snapshot.Metadata.ConfState
	for _, id := range append(append([]uint64{}, confState.Voters...), confState.Learners...) {
		if id == message.To {
			return false
		}
	}
	return true
}

// A host must tell a leader that a snapshot is lost.
func (g *group) reportLoss(message raftpb.Message) {
	if from := g.nodes[message.From-1]; message.Type == raftpb.MsgSnap && from.raw != nil {
		from.raw.ReportSnapshot(message.To, raft.SnapshotFailure)
	}
}

// Delivers all messages. Then one election timeout passes for each leader: it sends heartbeats, and checks its quorum.
func (g *group) settle() {
	g.deliver()
	ticks := map[string]int{}
	for ticking := true; ticking; g.deliver() {
		ticking = false
		for _, n := range g.nodes {
			if !n.leads() {
				continue
			}
			term := fmt.Sprint(n.id, n.raw.BasicStatus().Term)
			if ticks[term] < electionTicks {
				ticks[term]++
				ticking = true
				n.tick()
				g.handleReady(n)
			}
		}
	}
}
