/**
 * The simulation of lab3b on the production profile. Its clients are so busy that a read is in flight at nearly every
 * moment. First a follower falls behind by more appends than its leader keeps in flight; then random faults strike.
 */
import { productionConfig, raftFeatures } from '#cluster/profiles';
import { Draws } from '#grader/parts/scenarios/draws';
import { RegionOperator } from '#grader/parts/scenarios/regions/region-operator';
import { finishRegions, startRegions } from '#grader/parts/scenarios/regions/simulate-regions';
import { ClientWorkload } from '#grader/parts/scenarios/store/client-workload';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { bytesOf } from '#kit/bytes';

import { nowMs } from './production-run';

const SETTING = purpose('raw requests: setting');

const LAG_MS = 1_500;
const FAULTS_MS = 3_000;

export async function runRawRequests(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, SETTING);
  const raft = raftFeatures(draws.oneOf(['production', 'production', 'trust-clocks'] as const), {
    changesRegions: true,
    preVote: context.hasPart('lab5a'),
    readsWithoutLog: context.hasPart('lab5b'),
    jointConsensus: false,
  });
  // Short elections leave the tactics time for several of them.
  const config = { ...productionConfig(raft), electionTicks: 10, logBytesLimit: draws.oneOf([300, 2_000]) };
  const group = await startRegions(context, { stores: context.storeCount(draws.between(3, 4), 3), config });
  const workload = new ClientWorkload(context, group, { clients: 6, everyMs: 10 });

  const leader = group.leader()!.id;
  const rejoin = context.startFault({ kind: 'cut', from: leader, to: leader === 1 ? 2 : 1 });
  await workload.run(nowMs(context) + LAG_MS);
  rejoin();

  const untilMs = nowMs(context) + FAULTS_MS;
  const operator = new RegionOperator(context, group, {
    untilMs,
    mix: ['change peer', 'split', 'transfer'],
    splitKeys: ['b', 'd'].map(bytesOf),
    everyMs: 1_500,
  });
  context.injectFaults(group.nodes, { untilMs, longestMs: FAULTS_MS / 2 });
  await Promise.all([workload.run(untilMs), operator.run()]);
  await finishRegions(context, group, workload);
}
