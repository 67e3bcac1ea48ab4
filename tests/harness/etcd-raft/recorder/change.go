package main

import (
	"fmt"
	"strings"

	"go.etcd.io/etcd/raft/raftpb"
)

var kinds = map[byte]raftpb.ConfChangeType{
	'v': raftpb.ConfChangeAddNode, 'r': raftpb.ConfChangeRemoveNode, 'l': raftpb.ConfChangeAddLearnerNode,
}

var transitions = map[string]raftpb.ConfChangeTransition{
	"auto": raftpb.ConfChangeTransitionAuto, "implicit": raftpb.ConfChangeTransitionJointImplicit, "explicit": raftpb.ConfChangeTransitionJointExplicit,
}

// `auto:v4r3l5`: node 4 votes, node 3 is removed, node 5 learns. `auto:` leaves a joint configuration.
func parseChange(text string) raftpb.ConfChangeV2 {
	parts := strings.Split(text, ":")
	change := raftpb.ConfChangeV2{Transition: transitions[parts[0]]}
	for i := 0; i < len(parts[1]); i += 2 {
		change.Changes = append(change.Changes, raftpb.ConfChangeSingle{Type: kinds[parts[1][i]], NodeID: uint64(parts[1][i+1] - '0')})
	}
	return change
}

func describeChange(change raftpb.ConfChangeV2) string {
	var text strings.Builder
	for name, transition := range transitions {
		if transition == change.Transition {
			text.WriteString(name + ":")
		}
	}
	for _, single := range change.Changes {
		for letter, kind := range kinds {
			if kind == single.Type {
				fmt.Fprintf(&text, "%c%d", letter, single.NodeID)
			}
		}
	}
	return text.String()
}

func decodeChange(data []byte) raftpb.ConfChangeV2 {
	var change raftpb.ConfChangeV2
	must(change.Unmarshal(data))
	return change
}
