/** The network of a world, without its faults. */
import type { NetworkOptions, NodeLinks } from '#harness/simulation/network/simulated-network';
import { toMicroseconds } from '#harness/simulation/simulation';

import type { World } from './api';
import { requireKeys, requireThat, requireWait } from './arguments';

/** Slower than the network of TypeKV's own tests, so that random faults often hit an exchange of messages. */
const LATENCY_MS = [1, 5] as const;

export const LAB_NETWORK: NetworkOptions = {
  ...latencyBetween(...LATENCY_MS),
  // A node may hand over its data with one message per key.
  floodLimit: 10_000,
};

/** Checks the argument of `World.network`. */
export function linksFor(options: unknown): NodeLinks {
  requireKeys('the options of network', options, ['latencyMs', 'loss']);
  const { latencyMs = LATENCY_MS, loss = 0 } = options as Parameters<World['network']>[0];
  const bounds = typeof latencyMs === 'number' ? ([latencyMs, latencyMs] as const) : latencyMs;
  const isRange = Array.isArray(bounds) && bounds.length === 2 && bounds[0] <= bounds[1];
  requireThat(isRange, 'latencyMs', 'a number, or a minimum and a maximum such as [10, 50]', latencyMs);
  for (const bound of bounds) requireWait('latencyMs', bound);
  requireThat(typeof loss === 'number' && loss >= 0 && loss <= 1, 'loss', 'a probability from 0 to 1', loss);
  return { ...latencyBetween(bounds[0], bounds[1]), lossProbability: loss };
}

function latencyBetween(minMs: number, maxMs: number): NetworkOptions {
  return { latencyMin: toMicroseconds(minMs), latencyMax: toMicroseconds(maxMs) };
}
