import { listedFiles } from './pack-edition';

const PACKED = { name: 'typekv', files: [{ path: 'typekv' }, { path: 'kit/bytes.ts' }] };

test.each([
  ['npm 10', `\n> typekv@0.2.0 prepare\n> node tools/package/prepare.js\n\n${JSON.stringify([PACKED], null, 2)}`],
  ['npm 11', JSON.stringify([PACKED], null, 2)],
  ['npm 12', JSON.stringify({ typekv: PACKED }, null, 2)],
])('the files are found in the output of %s', (_, output) => {
  expect(listedFiles(output)).toEqual(['typekv', 'kit/bytes.ts']);
});
