// Applies committed entries to the data, and answers the proposals that they decide.
import type { Engine, WriteOperation } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import { commandOf, decodeCommand, refusal, success } from '#kit/store/command';
import { putApplyState } from '#kit/store/records';
import { staleCommand } from '#kit/store/region-errors';
import type { Proposal, StorePeer } from '#kit/store/store-peer';
import type { Entry } from '#kit/wire/raft';
import { CmdType, type RaftCmdResponse, type Request, type Response } from '#kit/wire/raft-command';

export interface Committed {
  readonly peer: StorePeer;
  readonly entries: readonly Entry[];
}

/** What is left to do for an entry when its batch is written. */
interface Outcome {
  readonly response: RaftCmdResponse;
  readonly isRead?: boolean;
  readonly afterWrite?: () => void;
}

export async function applyCommitted(engine: Engine, work: readonly Committed[]): Promise<void> {
  await applyInBatch(engine, work, []);
}

/** `applyCommitted` with a batch that may already have operations. */
export async function applyInBatch(engine: Engine, work: readonly Committed[], batch: WriteOperation[]): Promise<void> {
  const applied: [StorePeer, Entry, Outcome][] = [];
  for (const { peer, entries } of work) {
    for (const entry of entries) {
      applied.push([peer, entry, execute(peer, entry, batch)]);
      // Choice: the applied index may move "directly before or directly after" the command. It moves after it.
      peer.applyState = { ...peer.applyState, appliedIndex: entry.index };
    }
    if (entries.length > 0) batch.push(putApplyState(peer.regionId, peer.applyState));
  }
  if (batch.length > 0) await engine.write(batch, { sync: false });
  for (const [peer, entry, outcome] of applied) {
    outcome.afterWrite?.();
    for (const { index, term, callback } of takeDecided(peer, entry)) {
      if (index < entry.index) callback.outcomeUnknown();
      else if (index === entry.index && term === entry.term) deliver(engine, outcome, callback);
      else callback.answer(refusal(entry.term, staleCommand()));
    }
  }
}

function execute(peer: StorePeer, entry: Entry, batch: WriteOperation[]): Outcome {
  const data = commandOf(entry);
  if (data.length === 0) return { response: success(entry.term, []) };
  const command = decodeCommand(data);
  const error = peer.checkApply(command);
  if (error) return { response: refusal(entry.term, error) };
  if (command.adminRequest) {
    const admin = peer.applyAdmin(entry, command, batch);
    return { response: success(entry.term, [], admin.response), afterWrite: () => admin.afterWrite?.() };
  }
  const responses = command.requests.map((request) => executeRequest(peer, request, batch));
  return { response: success(entry.term, responses), isRead: responses.some(({ snap }) => snap !== undefined) };
}

function executeRequest(
  peer: StorePeer,
  { cmdType, put, delete: removal }: Request,
  batch: WriteOperation[],
): Response {
  if (put) {
    batch.push({ type: 'put', cf: put.cf, key: put.key, value: put.value });
    return { cmdType, put: {} };
  }
  if (removal) {
    batch.push({ type: 'delete', cf: removal.cf, key: removal.key });
    return { cmdType, delete: {} };
  }
  return cmdType === CmdType.Snap ? { cmdType, snap: { region: peer.region } } : { cmdType };
}

function takeDecided(peer: StorePeer, entry: Entry): Proposal[] {
  const isDecided = ({ index, term }: Proposal): boolean => index <= entry.index || term < entry.term;
  const decided = peer.proposals.filter(isDecided);
  if (decided.length > 0) peer.proposals = peer.proposals.filter((proposal) => !isDecided(proposal));
  return decided;
}

function deliver(engine: Engine, { response, isRead }: Outcome, callback: Callback): void {
  if (isRead) callback.answer(response, engine.snapshot());
  else callback.answer(response);
}
