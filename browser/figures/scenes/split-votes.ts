import type { Box, Scene, Stage } from '#browser/figures/scene';
import { numbered } from '#browser/figures/words';
import { SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';

import { holdWhen } from './steps';

export const splitVotes: Scene = {
  name: 'split-votes',
  title:
    'Five stores. Their messages take about as long as an election timeout, so several candidates share the ' +
    'votes, and nobody wins at first.',
  speed: 130,
  spanMs: 600,
  network: { latencyMin: 25_000, latencyMax: 60_000 },
  recordings: [
    { label: 'The first election', seed: 22, presses: [] },
    { label: 'Kill the leader', seed: 22, presses: [{ atMs: 900, button: 'kill leader' }] },
  ],
  async run(stage) {
    const group = new SimulatedRaftGroup(stage.context, {
      nodes: 5,
      mode: 'ready',
      config: { electionTicks: 5, heartbeatTicks: 2 },
      tickMs: 20,
      diskMs: () => 2,
      invariants: [],
    });
    stage.control(group.stores);
    stage.offer({
      id: 'kill leader',
      label: () => 'Kill the leader',
      canPress: () => group.leaders().length > 0,
      press: () => group.leadingStore()?.crash(),
    });
    showVotes(stage, group);
    holdWhen(stage, () => group.leaders().length > 0);
    await group.start();
    await stage.context.simulation.idle();
  },
};

/** Shows each store's vote in each term, and says which terms had no winner. */
function showVotes(stage: Stage, group: SimulatedRaftGroup): void {
  const votes: Record<string, Box[]> = Object.fromEntries(group.stores.map(({ actor }) => [actor, []]));
  const winners = new Map<number, number>();
  let latestTerm = 0;
  stage.context.simulation.invariant(() => {
    for (const { actor, service } of group.stores) {
      if (service === undefined) continue;
      const { id, role, term, vote } = service.driver.status;
      latestTerm = Math.max(latestTerm, term);
      if (role === 'leader') winners.set(term, id);
      if (vote !== 0 && votes[actor]!.at(-1)?.column !== term)
        votes[actor] = [...votes[actor]!, { column: term, text: `for ${vote}`, color: vote }];
    }
  });
  stage.show('Votes, by term', () => ({ ...votes }));
  stage.tell(() => {
    const failed = Array.from({ length: latestTerm }, (_, i) => i + 1).filter(
      (term) => term < latestTerm && !winners.has(term),
    );
    const past =
      failed.length === 0 ? '' : `Nobody won ${numbered('term', failed)}: no candidate collected three votes in time. `;
    const winner = winners.get(latestTerm);
    if (latestTerm === 0) return 'All stores wait for their election timeouts.';
    return (
      past + (winner === undefined ? `Term ${latestTerm} is undecided.` : `Store ${winner} won term ${latestTerm}.`)
    );
  });
}
