import { named, read, rows } from '../testing/downloads';

test.each([
  ['Ada Çelik_12_assignsubmission_file_/kv.zip', 'Ada Çelik (12): Ada Çelik_12_assignsubmission_file_'],
  ['Ada C\u0327elik_12_assignsubmission_file/kv.zip', 'Ada Çelik (12): Ada Çelik_12_assignsubmission_file'],
  ['李 明_12_assignsubmission_file_part-1.zip', '李 明 (12): part-1.zip'],
  ['Team 1-Ada_12_assignsubmission_file_kv_1_2_x.zip', 'Team 1-Ada (12): kv_1_2_x.zip'],
  ['Default group_assignsubmission_file_kv.zip', 'Default group: kv.zip'],
  ['Ada_12_assignsubmission_onlinetext_/onlinetext.html', 'Ada (12): onlinetext.html'],
])('a download with only %s has the student %s', async (path, row) => {
  expect(await rows(named(path))).toEqual([row]);
});

test('with blind marking, the number tells the participants apart', async () => {
  const files = named('Deelnemer_1_assignsubmission_file_kv.zip', 'Deelnemer_2_assignsubmission_file_kv.zip');
  expect(await rows(files)).toEqual(['Deelnemer (1): kv.zip', 'Deelnemer (2): kv.zip']);
});

test.each([
  ['<p>See <a href="https://git.example/ada/kv">https://git.example/ada/kv</a>.</p>', ['https://git.example/ada/kv']],
  ['git clone git@git.example:ada/kv.git&nbsp;please', ['git@git.example:ada/kv.git']],
  ['(https://gitlab.example/<span>ada</span>/kv), thanks', ['https://gitlab.example/ada/kv']],
  ['I have read https://raft.example/paper.pdf and https://raft.github.io/a/b', []],
  ['file:///home/ada/kv.git or /home/ada/kv.git', []],
])('beside a file, the text %s names the repositories %j', async (text, addresses) => {
  const { students, account } = await read({
    ...named('Ada_12_assignsubmission_file_kv.zip'),
    'Ada_12_assignsubmission_onlinetext_onlinetext.html': text,
  });
  expect(students).toHaveLength(1);
  expect(students[0]!.attempts[0]!.items).toMatchObject([
    { name: 'kv.zip' },
    ...addresses.map((address) => ({ address, isFromStudent: true })),
  ]);
  expect(account).toHaveLength(1 - addresses.length);
});
