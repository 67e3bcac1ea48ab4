package main

import (
	"io"
	"log"
	"reflect"
	"unsafe"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

const (
	electionTicks  = 3
	heartbeatTicks = 1
)

// One node with its disk.
type node struct {
	id uint64
	// Its election timeout in ticks. etcd's raft draws one, and this program replaces it.
	timeout int
	preVote bool
	disk    *disk
	// nil while the node is down.
	raw *raft.RawNode
}

func newNode(id uint64, timeout int, preVote bool, voters []uint64) *node {
	n := &node{id: id, timeout: timeout, preVote: preVote, disk: newDisk(voters)}
	n.start()
	return n
}

// Starts with what the disk has.
func (n *node) start() {
	quiet := &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}
	raw, err := raft.NewRawNode(&raft.Config{
		ID: n.id, ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks,
		Storage: n.disk, Applied: n.disk.applied, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 64,
		PreVote: n.preVote, CheckQuorum: true, DisableProposalForwarding: true, Logger: quiet,
	})
	if err != nil {
		panic(err)
	}
	n.raw = raw
}

func (n *node) leads() bool {
	return n.raw != nil && n.raw.BasicStatus().RaftState == raft.StateLeader
}

func (n *node) tick() {
	*(*int)(n.private("randomizedElectionTimeout")) = n.timeout
	n.raw.Tick()
}

// A private field of etcd's raft.
func (n *node) private(field string) unsafe.Pointer {
	core := reflect.ValueOf(n.raw).Elem().FieldByName("raft").Elem()
	return unsafe.Pointer(core.FieldByName(field).UnsafeAddr())
}

// The voters of both configurations, and the learners.
func (n *node) members() map[uint64]bool {
	members := map[uint64]bool{}
	for id := range n.tracker().Progress {
		members[id] = true
	}
	return members
}

func (n *node) tracker() *tracker.ProgressTracker {
	return (*tracker.ProgressTracker)(n.private("prs"))
}

// The leader that the node knows. A node that does not vote remembers its leader forever in etcd's raft. Here it forgets the leader when its
// election timeout elapses, as a voter does.
func (n *node) leader() uint64 {
	if !n.votes() && *(*int)(n.private("electionElapsed")) >= n.timeout {
		return raft.None
	}
	return n.raw.BasicStatus().Lead
}

// Whether the node votes, in the new configuration or in the old one.
func (n *node) votes() bool {
	_, isVoter := n.tracker().Voters.IDs()[n.id]
	return isVoter
}

// Does the work of a ready, as a host of etcd's raft does it. Returns its messages.
func (n *node) handle(ready raft.Ready) []raftpb.Message {
	n.disk.persist(ready)
	for _, entry := range ready.CommittedEntries {
		if entry.Type == raftpb.EntryConfChangeV2 {
			n.disk.confState = *n.raw.ApplyConfChange(decodeChange(entry.Data))
		}
		n.disk.applied = entry.Index
	}
	n.advance(ready)
	return ready.Messages
}

// etcd 3.4 can propose twice to leave a joint configuration, and then panics. Later versions propose it like any other change, and so does this.
func (n *node) advance(ready raft.Ready) {
	autoLeave := &n.tracker().Config.AutoLeave
	leaves := *autoLeave
	*autoLeave = false
	n.raw.Advance(ready)
	*autoLeave = leaves
	if leaves && n.leads() && n.disk.applied >= *(*uint64)(n.private("pendingConfIndex")) {
		// An error says that a transfer is in progress. Then it is tried again later.
		_ = n.raw.ProposeConfChange(raftpb.ConfChangeV2{})
	}
}
