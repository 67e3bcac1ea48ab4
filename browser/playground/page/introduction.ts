import { element } from '#browser/report/element';
import type { Part } from '#kit/parts';

/** The instructions that are shown until there are results. */
export function introduction({ name, title, page }: Part): readonly HTMLElement[] {
  const link = element('a', { href: `${page}.html`, target: '_blank' }, `${name}, ${title}`);
  return [
    element('h2', {}, 'Write this part in your browser'),
    element(
      'p',
      {},
      'Replace each ',
      element('code', {}, 'throw new NotImplemented'),
      ' in the editor by your code. The tasks are on the page ',
      link,
      '.',
    ),
    element(
      'p',
      {},
      'Press ',
      element('strong', {}, 'Run'),
      ' at any time, also now: it shows your points and the first task. It does the same as ',
      element('code', {}, `npx typekv grade ${name}`),
      ' on the command line.',
    ),
  ];
}
