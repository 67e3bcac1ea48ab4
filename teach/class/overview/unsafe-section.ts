import { unsafeProperties } from '#grader/run/unsafe';
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import type { ClassResults } from '#teach/class/results';

import { linkTo, nameMarkup } from './frame';

/** The submissions whose runs have shown harm. Their points do not show how bad such a mistake is. */
export function unsafeSection({ submissions, possible }: ClassResults): string | undefined {
  const items = submissions.flatMap(({ folder, name, state, earned, tests }) => {
    const properties = unsafeProperties(tests);
    if (properties.length === 0) return [];
    const points = state === 'graded' ? ` (${earned} of ${possible} points)` : '';
    return `<li>${linkTo(`${folder}/index.html`, nameMarkup(name))}${points}: ${text(properties.join(', '))}</li>`;
  });
  if (items.length === 0) return undefined;
  return `<p>A run has violated these properties in a way that loses data or gives wrong answers, or leads to that. \
This costs no further points. The other submissions can have such bugs too, because a run ends at its first \
failure.</p>
<ul>\n${items.join('\n')}\n</ul>`;
}
