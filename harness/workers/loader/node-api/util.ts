/** The part of `node:util` that a solution may use. */
import { type InspectOptions, formatWithOptions, inspect as hostInspect } from 'node:util';

import { unwatched } from '#harness/simulation/changes/watch';

import { depthOfBytes } from './depth-of-bytes';

/** Disables custom inspect methods. Node would pass host functions to them, which a solution must not get. */
const PRINTED_BY_NODE = { customInspect: false };

export function format(...values: unknown[]): string {
  return formatWithOptions(PRINTED_BY_NODE, ...values.map(unwatched));
}

/** Like `format`, but it opens nested objects down to their bytes. */
export function formatWithBytes(...values: unknown[]): string {
  const plain = values.map(unwatched);
  return formatWithOptions({ ...PRINTED_BY_NODE, depth: depthOfBytes(plain) }, ...plain);
}

/** Like `inspect`, but it opens nested objects down to their bytes, unless the options have a depth. */
export function inspectWithBytes(value: unknown, options: InspectOptions | undefined): string {
  return inspect(value, { depth: depthOfBytes([unwatched(value)]), ...options });
}

/** The options of `inspect` that only lay out the text. Others would show hidden state, or call the solution. */
const LAYOUT = ['depth', 'colors', 'compact', 'sorted', 'breakLength', 'maxArrayLength', 'maxStringLength'] as const;

export function inspect(value: unknown, options: InspectOptions = {}): string {
  const layout = LAYOUT.map((name) => [name, options[name]] as const).filter(([, each]) => each !== undefined);
  return hostInspect(unwatched(value), { ...Object.fromEntries(layout), ...PRINTED_BY_NODE });
}
