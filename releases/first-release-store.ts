import type { Engine, WriteOperation } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import { decodeCommand, encodeCommand, readCommand, refusal } from '#kit/store/command';
import type { StorePeer } from '#kit/store/store-peer';
import type { Entry } from '#kit/wire/raft';
import type { AdminResponse, CompactLogRequest, RaftCmdResponse } from '#kit/wire/raft-command';

/** The argument of `applyCommitted`, as lab2b defines it. */
interface Committed {
  readonly peer: StorePeer;
  readonly entries: readonly Entry[];
}

interface Apply {
  applyCommitted(engine: Engine, work: readonly Committed[]): Promise<void>;
}

/**
 * Adapts the first release's `applyCommitted` to the current contract. That version did not call `checkApply`, and
 * expected `applyAdmin` to return only the response. So admin commands, and commands that `checkApply` rejects, are
 * adapted and applied one at a time. All other commands are applied in batches.
 */
export function adaptApplyCommitted({ applyCommitted }: Apply): Apply['applyCommitted'] {
  return async (engine, work) => {
    const rest: Committed[] = [];
    for (const { peer, entries } of work) {
      let together: Entry[] = [];
      for (const entry of entries) {
        const alone = whatToApplyAlone(engine, peer, entry);
        if (alone === undefined) together.push(entry);
        else {
          await applyCommitted(engine, [{ peer, entries: together }]);
          await applyCommitted(alone.engine, [{ peer: alone.peer, entries: [alone.entry] }]);
          together = [];
        }
      }
      rest.push({ peer, entries: together });
    }
    await applyCommitted(engine, rest);
  };
}

interface Alone {
  readonly engine: Engine;
  readonly peer: StorePeer;
  readonly entry: Entry;
}

function whatToApplyAlone(engine: Engine, peer: StorePeer, entry: Entry): Alone | undefined {
  if (entry.data.length === 0) return undefined;
  const command = decodeCommand(entry.data);
  const error = peer.checkApply(command);
  if (error !== undefined) {
    answerWith(peer, entry, refusal(entry.term, error));
    // The rejected command must not take effect, so give the solution a read command instead, which changes nothing.
    return { engine, peer, entry: { ...entry, data: encodeCommand(readCommand(command.header!)) } };
  }
  return command.adminRequest === undefined ? undefined : adminCommand(engine, peer, entry);
}

/** Forces the proposal of an entry to get this response, whatever the solution answers. */
function answerWith(peer: StorePeer, { index, term }: Entry, response: RaftCmdResponse): void {
  const answered = (callback: Callback): Callback => ({
    answer: (_, reader) => {
      reader?.close();
      callback.answer(response);
    },
    outcomeUnknown: () => callback.outcomeUnknown(),
  });
  peer.proposals = peer.proposals.map((proposal) =>
    proposal.index === index && proposal.term === term
      ? { ...proposal, callback: answered(proposal.callback) }
      : proposal,
  );
}

/**
 * Adapts an admin command: `applyAdmin` returns only the response, and its `afterWrite` runs when the batch is written.
 */
function adminCommand(engine: Engine, peer: StorePeer, entry: Entry): Alone {
  let afterWrite: (() => void) | undefined;
  const applyAdmin = (...call: Parameters<StorePeer['applyAdmin']>): AdminResponse => {
    const applied = peer.applyAdmin(...call);
    afterWrite = applied.afterWrite;
    return applied.response;
  };
  const write = async (...call: Parameters<Engine['write']>): Promise<void> => {
    await engine.write(...call);
    afterWrite?.();
  };
  return { engine: withMembers(engine, { write }), peer: withMembers(peer, { applyAdmin }), entry };
}

interface CompactLog {
  applyCompactLog(peer: StorePeer, request: CompactLogRequest, batch: WriteOperation[]): AdminResponse;
}

/**
 * Adapts the first release's `applyCompactLog`, which uses the old name `discardThrough` for the Raft node's `compact`.
 */
export function adaptApplyCompactLog({ applyCompactLog }: CompactLog): CompactLog['applyCompactLog'] {
  return (peer, request, batch) => {
    const raft = withMembers(peer.raft, { discardThrough: (index: number) => peer.raft.compact(index) });
    return applyCompactLog(withMembers(peer, { raft }), request, batch);
  };
}

/** A view of `target` with some members replaced. It is not a copy: the solution's writes go to `target`. */
function withMembers<Target extends object>(target: Target, members: object): Target {
  return new Proxy(members, {
    get(_, name): unknown {
      if (Object.hasOwn(members, name)) return Reflect.get(members, name);
      const value: unknown = Reflect.get(target, name);
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
    set: (_, name, value) => Reflect.set(target, name, value),
  }) as Target;
}
