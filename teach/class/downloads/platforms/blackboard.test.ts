import { named, read, rows } from '../testing/downloads';

const [FIRST, SECOND] = ['attempt_2026-10-01-12-00-00', 'attempt_2026-10-02-09-30-00'];

function receipt(name: string, text: string, files: Readonly<Record<string, string>> = {}): string {
  const list = Object.entries(files).map(([file, own]) => `\tOriginal filename: ${own}\r\n\tFilename: ${file}\r\n`);
  return `Name: ${name}\r\nAssignment: Lab_1\r\n\r\nSubmission Field:\r\n${text}\r\n\r\nFiles:\r\n${list.join('\r\n')}`;
}

test('the receipt gives the real name, the username and the original names, and attempts are in order', async () => {
  const [first, second] = [`Lab_1_a_celik_${FIRST}`, `Lab_1_a_celik_${SECOND}`];
  const files = {
    ...named(`${first}_kv.zip`, `${second}_my20kv.zip`, `Lab_1_b_b_${FIRST}_notes.txt`),
    [`${second}.txt`]: receipt('Ada (Addie) Çelik (a_celik)', '', { [`${second}_my20kv.zip`]: 'my kv.zip' }),
  };
  expect(await rows(files)).toEqual(['Ada (Addie) Çelik (a_celik): kv.zip | my kv.zip', 'b_b (b_b): notes.txt']);
  const { students, account } = await read(files);
  expect(students[0]!.attempts.map(({ time }) => time)).toEqual(['2026-10-01T12:00:00', '2026-10-02T09:30:00']);
  expect(account).toMatchObject([{ path: `download/${second}.txt`, use: 'used' }]);
});

test('a student who has only typed a text has an attempt', async () => {
  expect(
    await rows({
      [`Lab_1_ada_${FIRST}.txt`]: receipt('Ada (ada)', '<p>https://git.example/ada/kv.git</p>'),
      [`Lab_1_Team 2_${FIRST}.txt`]: receipt('Team 2', 'Sorry.'),
    }),
  ).toEqual(['Ada (ada): https://git.example/ada/kv.git', `Team 2 (Team 2): Lab_1_Team 2_${FIRST}.txt`]);
});

test.each([
  ['Lab_1', ['ada', 'b_b']],
  ['Lab 1', ['a_celik']],
  ['Lab 1', ['s_ada', 's_ben']],
  ['Lab_1', ['ada']],
])('without receipts, the title %s is told from the usernames %j', async (title, ids) => {
  const { students } = await read(named(...ids.map((id) => `${title}_${id}_${FIRST}_kv.zip`)));
  expect(students.map(({ id }) => id)).toEqual(ids);
});

test('another word than "attempt" counts only with a receipt', async () => {
  const start = 'Lab 1_ada_poging_2026-10-01-12-00-00';
  const files = named(`${start}_kv.zip`);
  expect(await rows({ ...files, [`${start}.txt`]: 'Naam: Ada (ada)\n' })).toEqual(['Ada (ada): kv.zip']);
  expect((await read(files)).students[0]!.platform).toBeUndefined();
});
