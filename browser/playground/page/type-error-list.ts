import { element } from '#browser/report/element';
import { quantity } from '#kit/quantity';

import type { TypeError } from '../types/messages';
import type { FailureActions } from './failure-card';
import { linkedText } from './linked-text';

/** The maximum number of errors that are shown. The first errors usually cause the others. */
const SHOWN_MAX = 3;

const SYNTAX = {
  name: 'syntax error',
  label: 'Syntax errors',
  style: 'failed',
  effect: 'A file with a syntax error does not load, so each test that needs it fails. Correct this first.',
} as const;

const TYPES = {
  name: 'type error',
  label: 'Type errors',
  style: 'warning',
  effect: 'The tests do not check types, but a type error may be the cause of a failure.',
} as const;

/**
 * Renders the compiler's errors as a list. If there are syntax errors, only those are shown, because a syntax error
 * causes spurious type errors.
 */
export function typeErrorList(all: readonly TypeError[], { show }: FailureActions): HTMLElement {
  const ofSyntax = all.filter(({ isSyntax }) => isSyntax);
  const [errors, { name, label, style, effect }] = ofSyntax.length > 0 ? [ofSyntax, SYNTAX] : [all, TYPES];
  const shown = errors
    .slice(0, SHOWN_MAX)
    .map(({ path, line, column, message }) => `${path}:${line}:${column}: ${message}`);
  const more = errors.length > SHOWN_MAX ? [`… and ${errors.length - SHOWN_MAX} more`] : [];
  return element(
    'section',
    { class: `card ${style}`, 'aria-label': label },
    element('h2', {}, quantity(errors.length, name)),
    element('p', {}, effect),
    element('pre', { class: 'message', tabindex: '0' }, ...linkedText([...shown, ...more].join('\n'), show)),
  );
}
