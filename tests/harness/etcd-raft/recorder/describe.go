package main

import (
	"fmt"
	"sort"
	"strings"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

var fields = []string{"role", "term", "vote", "leader", "commit", "voters", "learners", "next", "autoLeave"}

// One line per member of which something has changed since the last call, with all that has changed.
func (g *group) changes() []string {
	if g.isUnusable {
		return []string{"unusable"}
	}
	var lines []string
	for i, n := range g.nodes {
		if !g.members[n.id] {
			continue
		}
		state := describe(n)
		var changed []string
		for _, field := range fields {
			if state[field] != g.described[i][field] {
				changed = append(changed, field+"="+state[field])
			}
		}
		g.described[i] = state
		log := g.describeLog(n)
		if from := firstDifference(g.logs[i], log); from < len(log) || from < len(g.logs[i]) {
			changed = append(changed, fmt.Sprintf("log=%d:%s", from+1, strings.Join(log[from:], ",")))
		}
		g.logs[i] = log
		if len(changed) > 0 {
			lines = append(lines, fmt.Sprintf("%d %s", n.id, strings.Join(changed, " ")))
		}
	}
	return lines
}

func describe(n *node) map[string]string {
	if n.raw == nil {
		return map[string]string{"role": "down"}
	}
	status, config := n.raw.BasicStatus(), n.tracker().Config
	return map[string]string{
		"role":      roles[status.RaftState],
		"term":      fmt.Sprint(status.Term),
		"vote":      fmt.Sprint(status.Vote),
		"leader":    fmt.Sprint(n.leader()),
		"commit":    fmt.Sprint(status.Commit),
		"voters":    join(config.Voters[0]) + "&" + join(config.Voters[1]),
		"learners":  join(config.Learners),
		"next":      join(config.LearnersNext),
		"autoLeave": fmt.Sprint(config.AutoLeave),
	}
}

// A node that asks for pre-votes is a follower without a leader in TypeKV.
var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StatePreCandidate: "follower", raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}

func join(ids map[uint64]struct{}) string {
	var digits []string
	for id := range ids {
		digits = append(digits, fmt.Sprint(id))
	}
	sort.Strings(digits)
	return strings.Join(digits, "")
}

// Each entry with its term and content. Of the discarded entries, the history has copies.
func (g *group) describeLog(n *node) []string {
	start, entries := n.disk.log()
	log := append([]string{}, g.history[:start]...)
	for _, entry := range entries {
		log = append(log, describeEntry(entry))
	}
	return log
}

func describeEntry(entry raftpb.Entry) string {
	content := string(entry.Data)
	if entry.Type == raftpb.EntryConfChangeV2 {
		content = describeChange(decodeChange(entry.Data))
	}
	return strings.TrimSuffix(fmt.Sprintf("%d.%s", entry.Term, content), ".")
}

func firstDifference(before, after []string) int {
	i := 0
	for i < len(before) && i < len(after) && before[i] == after[i] {
		i++
	}
	return i
}
