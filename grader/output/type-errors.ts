import { quantity } from '#kit/quantity';

const SHOWN_MAX = 3;

/** Returns the number of type errors and the first few. The terminal and the page of a submission both use it. */
export function firstTypeErrors(errors: readonly string[]): {
  readonly title: string;
  readonly lines: readonly string[];
} {
  const costs = errors.length === 1 ? 'it costs' : 'they cost';
  const more = errors.length > SHOWN_MAX ? [`… and ${errors.length - SHOWN_MAX} more`] : [];
  return {
    title: `${quantity(errors.length, 'type error')} (${costs} no points, but may be the cause of a failure):`,
    lines: [...errors.slice(0, SHOWN_MAX), ...more],
  };
}
