import { setTimeout as sleep } from 'node:timers/promises';

import { type AddressProblem, type ConnectionProblem, isTemporary } from '#cluster/client/connection-problem';
import { SILENT } from '#server/grpc/channel/causes';
import { Deadline } from '#server/grpc/channel/deadline';

/** The pause between two attempts at one address, in milliseconds. */
const PAUSE_MS = 200;

export interface Candidate {
  readonly address: string;
  /** Resolves to `undefined` on success, and never rejects. */
  attempt(): Promise<ConnectionProblem | undefined>;
}

/**
 * Tries all addresses at once, again and again, until one attempt succeeds. It gives up at the deadline, or as soon as
 * every address has a problem that waiting cannot solve. Attempts in flight are left to the caller.
 *
 * @param signal ends the wait early
 * @returns `undefined` on success, and otherwise the last problem of each address
 */
export async function reachAny(
  candidates: readonly Candidate[],
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<AddressProblem[] | undefined> {
  const problems = new Map<Candidate, ConnectionProblem>();
  const hopeful = new Set(candidates);
  let end!: (isReached: boolean) => void;
  const ended = new Promise<boolean>((resolve) => (end = resolve));
  let isOver = false;
  const keepTrying = async (candidate: Candidate): Promise<void> => {
    for (; !isOver; await sleep(PAUSE_MS, undefined, { ref: false })) {
      const problem = await candidate.attempt();
      if (problem === undefined) return end(true);
      // A store that is just stopping closes a handshake too, so that counts only when it happens again.
      const isDoubtful = problem.kind === 'handshake' && problems.get(candidate)?.kind !== 'handshake';
      problems.set(candidate, problem);
      if (isDoubtful || isTemporary(problem)) hopeful.add(candidate);
      else hopeful.delete(candidate);
      if (hopeful.size === 0) return end(false);
    }
  };
  const giveUp = (): void => end(false);
  const deadline = new Deadline(timeoutMs, giveUp);
  signal?.addEventListener('abort', giveUp);
  if (candidates.length === 0 || signal?.aborted === true) giveUp();
  else for (const candidate of candidates) void keepTrying(candidate);
  const isReached = await ended;
  isOver = true;
  deadline.cancel();
  signal?.removeEventListener('abort', giveUp);
  return isReached ? undefined : candidates.map((one) => ({ ...(problems.get(one) ?? SILENT), address: one.address }));
}
