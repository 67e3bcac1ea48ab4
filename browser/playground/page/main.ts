/** The program of the playground's page. */
import { byId, element } from '#browser/report/element';
import { PARTS } from '#kit/parts';

import { Playground } from './playground';

const parts = byId<HTMLSelectElement>('part');
parts.append(
  ...PARTS.map(({ name, title, optional }) =>
    element('option', { value: name }, `${name}: ${title}${optional === true ? ' (optional)' : ''}`),
  ),
);

const playground = new Playground();
parts.addEventListener('change', () => (location.hash = parts.value));
addEventListener('hashchange', () => playground.showAddress(location.hash));
playground.resume();
