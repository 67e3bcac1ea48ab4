import { API, named, read, zip } from '../testing/downloads';

const METADATA = `---
submission_1:
  :submitters:
  - :name: "O'Neil, \\u00C7elik"
    :sid: 0042
    :email: ada@example.com
  :created_at: 2026-10-01 12:00:00.861687000 -07:00
  :results:
    output: |-
      submission_9:
        :submitters:
        - :name: Nobody
  :history:
  - :created_at: 2026-09-01 12:00:00.000000000 Z
    :submitters:
    - :name: Earlier Partner
submission_2:
  :created_at: &1 2026-10-02 08:00:00.000000000 Z
  :submitters:
  - :name: !binary |-
      5p2O5piO
    :sid:
    :email: li@example.com
  - :name: Ben
    :sid: '7'
submission_3:
  :submitters:
  - :name: Eva
`;

test('the metadata give names, ids, groups and times, and neither a folder nor a name is lost', async () => {
  const folders = named(...[1, 2, 4].map((n) => `submission_${n}/${API}`));
  const { students, account } = await read({ ...folders, 'submission_metadata.yml': METADATA });
  expect(students).toMatchObject([
    { name: "O'Neil, Çelik", id: '0042', email: 'ada@example.com', attempts: [{ time: '2026-10-01T12:00:00-07:00' }] },
    {
      name: '李明, Ben',
      members: [
        { id: undefined, email: 'li@example.com' },
        { name: 'Ben', id: '7' },
      ],
      attempts: [{ time: '2026-10-02T08:00:00Z' }],
    },
    { name: 'submission_4', ambiguity: expect.stringContaining('does not say whose submission_4 is') },
    { name: 'Eva', attempts: [{ damage: expect.stringContaining('does not have it') }] },
  ]);
  expect(account).toMatchObject([{ path: 'download/submission_metadata.yml', use: 'used' }]);
});

test('metadata of more than 1 MB in an archive name the students', async () => {
  const history = `  - :results:\n      output: ${'x'.repeat(6000)}\n`.repeat(90);
  const entry = (n: number): string => `submission_${n}:\n  :submitters:\n  - :name: S${n}\n  :history:\n${history}`;
  const files = named(`export/submission_1/${API}`, `export/submission_2/${API}`);
  const archive = zip({ ...files, 'export/submission_metadata.yml': entry(1) + entry(2) });
  expect((await read({ 'all.zip': archive }, 'all.zip')).students).toMatchObject([{ name: 'S1' }, { name: 'S2' }]);
});

test.each(['null', 'Null', 'NULL', '~'])('%s is no value, unless it is in quotes', async (word) => {
  const metadata = `submission_1:\n  :submitters:\n  - :name: '${word}'\n    :sid: ${word}\n`;
  const { students } = await read({ ...named(`submission_1/${API}`), 'submission_metadata.yml': metadata });
  expect(students.map(({ name, id }) => [name, id])).toEqual([[word, undefined]]);
});
