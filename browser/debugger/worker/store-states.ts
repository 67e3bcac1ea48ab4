import type { StoreState } from '#cli/debug/messages';
import type { ScenarioContext } from '#harness/scenario/context';

import { diskRecords } from './disk-records';
import { keyStates } from './key-states';
import { conditionOf, describeCuts, storeOffers } from './offers';
import { onlyInMemory } from './only-in-memory';
import { peerStates } from './peer-states';

/** The current state of each store: its memory, its disk, and its transactional keys. */
export function storeStates(context: ScenarioContext): readonly StoreState[] {
  return [...context.nodes.values()].map((node) => ({
    actor: node.actor,
    condition: conditionOf(node),
    offers: storeOffers(node, context),
    cuts: describeCuts(node.id, context),
    peers: peerStates(node),
    disk: diskRecords(node.disk, context.simulation.printers),
    onlyInMemory: onlyInMemory(node),
    keys: keyStates(node.disk.tree),
  }));
}
