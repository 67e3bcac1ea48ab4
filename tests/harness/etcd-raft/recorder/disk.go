package main

import (
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// A disk. It also has what the host of a node knows: the applied index, and the configuration as of that index.
type disk struct {
	*raft.MemoryStorage
	applied   uint64
	confState raftpb.ConfState
}

func newDisk(voters []uint64) *disk {
	return &disk{MemoryStorage: raft.NewMemoryStorage(), confState: raftpb.ConfState{Voters: voters}}
}

func (d *disk) InitialState() (raftpb.HardState, raftpb.ConfState, error) {
	hardState, _, err := d.MemoryStorage.InitialState()
	return hardState, d.confState, err
}

// A snapshot as of the applied index.
func (d *disk) Snapshot() (raftpb.Snapshot, error) {
	snapshot, err := d.CreateSnapshot(d.applied, &d.confState, nil)
	if err == raft.ErrSnapOutOfDate {
		return d.MemoryStorage.Snapshot()
	}
	return snapshot, err
}

func (d *disk) persist(ready raft.Ready) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		must(d.ApplySnapshot(ready.Snapshot))
		d.applied = ready.Snapshot.Metadata.Index
		d.confState = ready.Snapshot.Metadata.ConfState
	}
	must(d.Append(ready.Entries))
	if !raft.IsEmptyHardState(ready.HardState) {
		must(d.SetHardState(ready.HardState))
	}
}

// Discards the applied entries.
func (d *disk) compact() {
	if first, _ := d.FirstIndex(); d.applied >= first {
		must(d.Compact(d.applied))
	}
}

// The index of the last discarded entry, and the entries after it.
func (d *disk) log() (uint64, []raftpb.Entry) {
	first, _ := d.FirstIndex()
	last, _ := d.LastIndex()
	if last < first {
		return first - 1, nil
	}
	entries, err := d.Entries(first, last+1, 1<<62)
	must(err)
	return first - 1, entries
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
