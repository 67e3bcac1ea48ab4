import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { LOGO_FILE } from './logo';

test('the README shows the same logo as the pages', () => {
  expect(readFileSync(join(__dirname, '..', '..', 'docs', 'logo.svg'), 'utf8')).toBe(LOGO_FILE);
});
