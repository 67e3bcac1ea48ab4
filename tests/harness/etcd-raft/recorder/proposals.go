package main

import (
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/confchange"
	"go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

// Returns why the proposal was not accepted, or nothing.
func (g *group) propose(n *node, data []byte) string {
	if err := n.raw.Propose(data); err != nil {
		return "dropped"
	}
	g.handleReady(n)
	return ""
}

// etcd's raft replaces a change that it refuses by an empty entry. A change that could not be applied must be refused by the host.
func (g *group) proposeChange(n *node, change raftpb.ConfChangeV2) string {
	if n.leads() && !isPossible(n.raw.Status(), change) {
		if refusal := g.propose(n, nil); refusal != "" {
			return refusal
		}
		return "refused"
	}
	last, _ := n.disk.LastIndex()
	if err := n.raw.ProposeConfChange(change); err != nil {
		return "dropped"
	}
	g.handleReady(n)
	if _, entries := n.disk.log(); entries[last+1-entries[0].Index].Type == raftpb.EntryNormal {
		return "refused"
	}
	return ""
}

// Whether a leader could apply the change now.
func isPossible(status raft.Status, change raftpb.ConfChangeV2) bool {
	progress := tracker.ProgressMap{}
	for id, of := range status.Progress {
		of := of
		progress[id] = &of
	}
	changer := confchange.Changer{Tracker: tracker.ProgressTracker{Config: status.Config, Progress: progress}}
	var err error
	if change.LeaveJoint() {
		_, _, err = changer.LeaveJoint()
	} else if autoLeave, isJoint := change.EnterJoint(); isJoint {
		_, _, err = changer.EnterJoint(autoLeave, change.Changes...)
	} else {
		_, _, err = changer.Simple(change.Changes...)
	}
	return err == nil
}
