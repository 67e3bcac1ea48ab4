/** The part of `node:util` that a solution may use. */
import { type InspectOptions, formatWithOptions, inspect as hostInspect } from 'node:util';

import { unwatched } from '#harness/simulation/changes/watch';

import { depthOfBytes } from './depth-of-bytes';

/** Disables custom inspect methods. Node would pass host functions to them, which a solution must not get. */
const PRINTED_BY_NODE = { customInspect: false };

export function format(...values: unknown[]): string {
  return formatWithOptions(PRINTED_BY_NODE, ...withPrintedObjects(values.map(unwatched)));
}

/** Like `format`, but it opens nested objects down to their bytes. */
export function formatWithBytes(...values: unknown[]): string {
  const plain = values.map(unwatched);
  return formatWithOptions({ ...PRINTED_BY_NODE, depth: depthOfBytes(plain) }, ...withPrintedObjects(plain));
}

/**
 * After `lockDown`, Node takes `Object.prototype` for that of a user's class. Then `%s` would print `[object Object]`,
 * and `%o` would list its methods in each instance of a class. So we print the values of these two placeholders.
 */
function withPrintedObjects(values: readonly unknown[]): readonly unknown[] {
  const [template, ...rest] = values;
  if (typeof template !== 'string') return values;
  let next = 0;
  const changed = template.replace(/%[%sdifjoOc]/g, (placeholder) => {
    if (placeholder === '%%') return placeholder;
    const index = next++;
    const text = printFor(placeholder, rest[index]);
    if (text === undefined) return placeholder;
    rest[index] = text;
    return '%s';
  });
  return [changed, ...rest];
}

function printFor(placeholder: string, value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (placeholder === '%s' && value.toString === Object.prototype.toString && !(Symbol.toPrimitive in value))
    return inspect(value, { depth: 0 });
  if (placeholder !== '%o') return undefined;
  const text = formatWithOptions(PRINTED_BY_NODE, '%o', value);
  return text.includes('[isPrototypeOf]') ? inspect(value, { depth: 4 }) : text;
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
