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

function showPart(): void {
  const named = PARTS.find(({ name, folder }) => [name, folder].includes(location.hash.slice(1)));
  const part = named ?? PARTS[0]!;
  parts.value = part.name;
  playground.showPart(part);
}

parts.addEventListener('change', () => (location.hash = parts.value));
addEventListener('hashchange', showPart);
showPart();
