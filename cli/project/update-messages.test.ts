import { noSuchFile, placesIn, summary } from './update-messages';

test('the summary of an update names each place that was not changed, also if the new file was declined', () => {
  const conflicts = ['rawGet', 'the comment above rawPut'].map((name) => ({ name, before: '', now: '' }));
  const files = [
    { path: 'labs/lab1/raw-api.ts', places: placesIn(conflicts), beside: undefined },
    {
      path: 'tsconfig.json',
      places: placesIn([{ name: undefined, before: '', now: '' }]),
      beside: 'tsconfig.json.new',
    },
  ];
  expect(summary(files).split('\n').slice(1)).toEqual([
    '  labs/lab1/raw-api.ts: rawGet and the comment above rawPut. The new file was not written. ' +
      'To be asked again, run npx typekv update.',
    '  tsconfig.json: the same lines. The new file is tsconfig.json.new.',
  ]);
});

test('if the file of an update is one folder above, the message says what to type', () => {
  expect(noSuchFile('typekv-2.tgz', true)).toBe(
    'update typekv-2.tgz: there is no such file. It is in the folder above. Type: npx typekv update ../typekv-2.tgz',
  );
  expect(noSuchFile('x/typekv-2.tgz', false)).toMatch(
    /If the file is in the folder above your project, type: npx typekv update \.\.\/typekv-2\.tgz$/,
  );
});
