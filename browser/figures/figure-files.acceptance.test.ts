import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { figureFiles } from './figure-files';
import { SCENES } from './scenes/all';

test.each(SCENES)(
  'the picture and the recording of $name are what the scene does today; if not, run npx typekv docs',
  async (scene) => {
    for (const [name, text] of await figureFiles(scene)) {
      const committed = readFileSync(join(PROJECT_ROOT, 'docs', 'figures', name), 'utf8');
      expect([name, committed === text]).toEqual([name, true]);
    }
  },
);
