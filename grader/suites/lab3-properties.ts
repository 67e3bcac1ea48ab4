import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const LAB3 = {
  'campaigns of members': explainedAt('lab3a#elections-after-a-change', {
    topic: 'members',
    safety: 'in simulation',
    harm:
      'Only a member may campaign, and it must ask the current members. A majority of outdated members need not ' +
      'overlap the real majority, so a term can have two leaders.',
  }),
  'commit through a removal': explainedAt('lab3a#applying-a-change', {
    topic: 'commit',
    harm:
      'A majority of the remaining members already has the entry. If the leader waits for another response, the ' +
      'client may wait forever.',
  }),
  'end of a transfer': explainedAt('lab3a#the-end-of-a-transfer', {
    topic: 'transfer',
    harm:
      'A leader refuses proposals during a transfer. If a failed transfer does not end, the region takes no writes. ' +
      'If it ends early, new entries leave the target behind.',
  }),
  'leader transfer': explainedAt('lab3a#transferring-the-leadership', {
    topic: 'transfer',
    harm:
      'The target must be a member with the whole log before it campaigns. Otherwise it deposes the leader and loses ' +
      'the election, or the transfer blocks writes for nothing.',
  }),
  membership: explainedAt('lab3a#applying-a-change', {
    topic: 'members',
    harm:
      'Majorities must count exactly the current members, with what they really have. Otherwise an entry commits on ' +
      'too few nodes, or a healthy leader cannot commit or steps down.',
  }),
  'new members': explainedAt('lab3a#new-members', {
    topic: 'members',
    harm: 'An empty node must not campaign, and must be caught up. Until then the group tolerates fewer faults.',
  }),
  'one change at a time': explainedAt('lab3a#one-change-at-a-time', {
    topic: 'members',
    safety: 'in simulation',
    harm:
      'Majorities of two configurations overlap only if these differ by one member. With two changes in flight, two ' +
      'disjoint majorities can each elect a leader.',
  }),
  'proposing a change': explainedAt('lab3a#proposing-a-change', {
    topic: 'members',
    harm:
      'Only a leader may append a change, and only one that leaves a working group. Otherwise logs diverge, or the ' +
      'group can never commit or elect again.',
  }),
  'removed leader': explainedAt('lab3a#removing-the-leader', {
    topic: 'members',
    harm: 'A removed leader must pass on the commit index and step down, or the others cannot continue.',
  }),
  'removed members': explainedAt('lab3a#removed-members', {
    topic: 'members',
    harm:
      'A removed node hears no heartbeats, so it campaigns in ever higher terms. If members obey it, it deposes ' +
      'every leader. If they ignore too much, a needed election fails.',
  }),
  'timeout now': explainedAt('lab3a#timeout-now', {
    topic: 'transfer',
    harm:
      'The target of a transfer must campaign at once, or writes stay paused. If a leader or a non-member obeys the ' +
      'message, a late one deposes a healthy leader.',
  }),
  'data of removed peers': explainedAt('lab3b#removing-this-peer'),
  'one peer per store': explainedAt('lab3b#proposing-a-change-of-peers'),
  'regions of a store': explainedAt('lab3b#region-changes', { safety: 'always' }),
  'regions on disk': explainedAt('lab3b#region-changes', { topic: 'written', safety: 'always' }),
  'changing peers': explainedAt('lab3b#applying-a-change-of-peers', {
    topic: 'written',
    harm:
      'The region, its record and Raft’s members must change together, with a new confVer. Otherwise stores count ' +
      'different majorities, or accept commands that were meant for the old peers.',
  }),
  'early right half': explainedAt('lab3b#a-right-half-that-is-there-already', {
    topic: 'written',
    harm:
      'The peer of the right half may have voted before the split. If the split resets its term or vote, it can vote ' +
      'twice in one term, and the new region can have two leaders.',
  }),
  'keys of a region': explainedAt('lab3b#keys', {
    harm:
      'A key outside the range belongs to another Raft group. A command with such a key writes data that no reader ' +
      'finds, or creates a region that overlaps another one.',
  }),
  'leader of two peers': explainedAt('lab3b#the-leader-of-two-peers', { topic: 'answers' }),
  'proposing a change of peers': explainedAt('lab3b#proposing-a-change-of-peers', { topic: 'answers' }),
  'proposing a split': explainedAt('lab3b#proposing-a-split', {
    topic: 'answers',
    concern: 'chore',
    harm:
      'A committed split is applied on every store. An invalid one creates an empty region, or peers without an id, ' +
      'so it must be refused before it enters the log.',
  }),
  'region changes': explainedAt('lab3b#region-changes'),
  'region epoch': explainedAt('lab3b#epochs'),
  'removed peer': explainedAt('lab3b#removing-this-peer', { safety: 'in simulation' }),
  'removed right half': explainedAt('lab3b#a-right-half-that-was-removed', {
    topic: 'written',
    harm: 'A removed peer that is created again has forgotten its votes, and keeps data that nobody owns.',
  }),
  splitting: explainedAt('lab3b#applying-a-split', {
    topic: 'written',
    harm:
      'The halves must cover the old range exactly, with a new version, and be on disk before the new peer starts. ' +
      'Otherwise keys have two owners or none, or a crash loses a half.',
  }),
  'stale commands': explainedAt('lab3b#checked-twice', { topic: 'answers' }),
  'transfer command': explainedAt('lab3b#the-transfer-command', { topic: 'answers', concern: 'chore' }),
  'back and forth': explainedAt('lab3c#tolerance', {
    harm: 'Each move copies a whole region. Moves that undo each other load the cluster forever.',
  }),
  convergence: explainedAt('lab3c#convergence', {
    harm: 'The moves must end with balanced stores. Otherwise one store fills up, or regions move forever.',
  }),
  'deposed leaders': explainedAt('lab3c#deposed-leaders', {
    harm:
      'A deposed leader may still send heartbeats. If the scheduler believes them, it sends clients and orders to a ' +
      'peer that cannot serve them. If it refuses the real leader, its picture is stale too.',
  }),
  'peers that move': explainedAt('lab3c#peers-that-move', {
    harm: 'Moving a pending peer costs least. Moving a leader costs most, because it interrupts the clients.',
  }),
  'region heartbeats': explainedAt('lab3c#accepted-heartbeats', {
    harm:
      'Clients are routed by the scheduler’s regions. If it drops a current heartbeat or keeps a replaced region, ' +
      'keys are routed to the wrong store, or to none.',
  }),
  replicas: explainedAt('lab3c#peers-that-move', {
    harm: 'A region that moves while it gains or loses a peer can end with too few replicas, or too many.',
  }),
  'source and target': explainedAt('lab3c#source-and-target', {
    harm:
      'A move must go from the fullest store to a live store that has no peer of the region. Otherwise the stores ' +
      'stay unbalanced, or one failure loses two replicas.',
  }),
  'stale heartbeats': explainedAt('lab3c#stale-heartbeats', {
    harm:
      'Heartbeats arrive late and out of order. If the scheduler accepts an old one, it forgets a split or a change ' +
      'of peers. It then sends clients and orders to a region that no longer exists.',
  }),
  'store counters': explainedAt('lab3c#store-counters', {
    harm: 'Balancing decides by these sums. If they drift, it moves regions to stores that are already full.',
  }),
  tolerance: explainedAt('lab3c#tolerance', {
    harm:
      'A move must not make the target fuller than the source, or the next move undoes it, forever. If the rule is ' +
      'stricter than that, the stores stay unbalanced.',
  }),
} satisfies PropertyRecords;
