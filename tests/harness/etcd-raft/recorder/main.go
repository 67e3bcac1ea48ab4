// Recorder runs scripts on etcd's raft. It reads the commands from the standard input, one per line, and writes each of them with its outcome.
// `../record.ts` starts it. `../script-run.ts` describes the commands, and runs them on TypeKV's Raft.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"

	"go.etcd.io/etcd/version"
)

func main() {
	input := bufio.NewScanner(os.Stdin)
	output := bufio.NewWriter(os.Stdout)
	defer output.Flush()
	fmt.Fprintln(output, "etcd "+version.Version)
	var current *group
	for input.Scan() {
		words := strings.Fields(input.Text())
		fmt.Fprintln(output, input.Text())
		if words[0] == "group" {
			current = newGroup(words[1:])
			continue
		}
		for _, line := range run(current, words[0], words[1:]) {
			fmt.Fprintln(output, "- "+line)
		}
	}
	if err := input.Err(); err != nil {
		panic(err)
	}
}

// Runs one command. Returns its outcome, in lines.
func run(g *group, command string, words []string) []string {
	switch command {
	case "cut", "double":
		for _, word := range words {
			g.faults[linkOf(word)] = command
		}
	case "heal":
		g.faults = map[link]string{}
	case "settle":
		g.settle()
		return g.changes()
	default:
		return runOnNode(g, g.nodes[numbers(words[:1])[0]-1], command, words[1:])
	}
	return nil
}

func runOnNode(g *group, n *node, command string, words []string) []string {
	switch command {
	case "start":
		n.start()
	case "crash":
		n.raw = nil
	case "tick":
		g.tick(n, numbers(words)[0])
	case "propose":
		return outcome(g.propose(n, []byte(words[0])))
	case "change":
		return outcome(g.proposeChange(n, parseChange(words[0])))
	case "transfer":
		// TypeKV ignores other transfers (lab3a, "Transferring the leadership"). In etcd's raft, a follower asks its leader, and a transfer of a leader to
		// itself ends the one in progress.
		if to := uint64(numbers(words)[0]); n.leads() && to != n.id {
			n.raw.TransferLeader(to)
			g.handleReady(n)
		}
	case "compact":
		n.disk.compact()
	default:
		panic("unknown command " + command)
	}
	return nil
}

func outcome(refusal string) []string {
	if refusal == "" {
		return nil
	}
	return []string{refusal}
}

func numbers(words []string) []int {
	var all []int
	for _, word := range words {
		number, err := strconv.Atoi(word)
		if err != nil {
			panic(err)
		}
		all = append(all, number)
	}
	return all
}
