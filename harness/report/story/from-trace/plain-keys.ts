/** The trace writes `put write/"x"="1"`. A story that needs no column families writes `put x = "1"`. */
import type { RequestFacts } from '#harness/trace/facts';

import { type Reaction, requestIn } from './reactions';
import type { Subject } from './subject';

/** The value of `Subject.family` for a story of these reactions. */
export function onlyFamily(told: readonly Reaction[]): string | undefined {
  const requests = told.filter(({ cause }) => cause === 'request').map(requestIn);
  const [family, ...others] = new Set(requests.map((request) => (isForOneKey(request) ? request.family : undefined)));
  return others.length === 0 ? family : undefined;
}

function isForOneKey({ verb }: RequestFacts): boolean {
  return verb !== undefined && verb !== 'scan';
}

/** A key that is a word needs no quotes. */
export function plainKey(literal: string): string {
  return /^"[a-z]\w*"$/i.test(literal) ? literal.slice(1, -1) : literal;
}

/** `undefined` unless the request is for one key of the story's column family. */
export function plainRequest(request: RequestFacts = {}, { family }: Subject): string | undefined {
  return isForOneKey(request) && request.family === family ? `${request.verb} ${plainData(request)}` : undefined;
}

/** What a request puts into the story's column family: `x = "1"`. */
export function plainPut(request: RequestFacts = {}, { family }: Subject): string | undefined {
  return request.verb === 'put' && request.family === family ? plainData(request) : undefined;
}

function plainData({ keys, value }: RequestFacts): string {
  return `${plainKey(keys![0]!)}${value === undefined ? '' : ` = ${value}`}`;
}
