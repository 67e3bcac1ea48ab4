/** The replicated state of a group. Only committed commands change it, so it is the same on all replicas. */
import { type Configuration, SHARDS, shardOf } from './configuration';
import type { Handover, Receipt, Request, Result, ShardData } from './messages';

export type Command = Request | Handover | Receipt | ({ type: 'configure' } & Configuration);

/** It is plain JSON, so it also serves as the snapshot. */
export interface State {
  readonly group: string;
  configuration: Configuration;
  readonly shards: Record<number, ShardData>;
}

export function initialState(group: string): State {
  return { group, configuration: { number: 0, owners: [] }, shards: {} };
}

export function phase(state: State, shard: number): 'serving' | 'arriving' | 'leaving' | 'absent' {
  const isOwner = state.configuration.owners[shard] === state.group;
  if (shard in state.shards) return isOwner ? 'serving' : 'leaving';
  return isOwner ? 'arriving' : 'absent';
}

export function isMigrating(state: State): boolean {
  return SHARDS.some((shard) => ['arriving', 'leaving'].includes(phase(state, shard)));
}

/** Any command can be in the log twice, or be outdated when it is applied. */
export function applyCommand(state: State, command: Command): Result {
  if (command.type === 'request') return execute(state, command);
  if (command.type === 'handover') return installShard(state, command);
  if (command.type === 'receipt') deleteShard(state, command);
  else configure(state, command);
  return { status: 'ok' };
}

function execute(state: State, request: Request): Result {
  const { key, clerk, sequence } = request;
  if (phase(state, shardOf(key)) !== 'serving') return { status: 'wrong group' };

  const { values, sessions } = state.shards[shardOf(key)]!;
  const value = values[key] ?? '';
  if (request.method === 'get') return { status: 'ok', value };

  if (sequence > (sessions[clerk] ?? 0)) {
    values[key] = request.method === 'put' ? request.value : value + request.value;
    sessions[clerk] = sequence;
  }
  return { status: 'ok' };
}

function configure(state: State, { number, owners }: Configuration): void {
  if (number !== state.configuration.number + 1 || isMigrating(state)) return;
  state.configuration = { number, owners };

  // The first owner of a shard has no handover to wait for.
  if (number > 1) return;
  for (const shard of SHARDS) if (owners[shard] === state.group) state.shards[shard] = { values: {}, sessions: {} };
}

function installShard(state: State, { configuration, shard, values, sessions }: Handover): Result {
  if (configuration > state.configuration.number) return { status: 'wrong group' };

  // A repeated handover changes nothing. It still succeeds, because the first receipt may have been lost.
  if (configuration === state.configuration.number && phase(state, shard) === 'arriving')
    state.shards[shard] = { values, sessions };
  return { status: 'ok' };
}

function deleteShard(state: State, { configuration, shard }: Receipt): void {
  if (configuration === state.configuration.number) delete state.shards[shard];
}
