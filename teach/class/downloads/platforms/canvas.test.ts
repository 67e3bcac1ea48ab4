import { named, read, rows } from '../testing/downloads';

test.each([
  ['celikada_123_4567_kv.zip', 'celikada (123): kv.zip'],
  ['celikada_LATE_123_4567_my_kv-2.zip', 'celikada (123): my_kv.zip'],
  ['celik--ada_late_123_4567_kv.tar-1.gz', 'celik--ada (123): kv.tar.gz'],
  ['李明_123_4567_raw-api-1.ts', '李明 (123): raw-api.ts'],
  ['ada_123_4567_raw-api-3f2a1c9e-8d4b-4e6a-9c1f-012345678901.ts', 'ada (123): raw-api.ts'],
  ['ada_123_4567_kv-3f2a1c9e-8d4b-4e6a-9c1f-0a7b5d3e2f10.tar.gz', 'ada (123): kv.tar.gz'],
  ['ada_123_4567_types-2.d.ts', 'ada (123): types.d.ts'],
  ['ada_123_4567_kv-1.0.zip', 'ada (123): kv-1.0.zip'],
  ['_123_4567_kv.zip', '123 (123): kv.zip'],
  ['team_f_106_4567_kv.zip', 'team_f (106): kv.zip'],
  ['team_1_106_4567_kv.zip', 'team_1 (106): kv.zip'],
  ['team_101_LATE_106_4567_kv.zip', 'team_101 (106): kv.zip'],
  ['team_2_3_LATE_106_4567_kv.zip', 'team_2_3 (106): kv.zip'],
  ['team_1_106_link.html', 'team_1 (106): team_1_106_link.html'],
  ['ada_123_4567_link.html', 'ada (123): link.html'],
  ['ada_123_4567_20261001_kv.zip', 'ada (123): 20261001_kv.zip'],
  ['ada_123_4567_lab_LATE_1_2_kv.zip', 'ada (123): lab_LATE_1_2_kv.zip'],
  ['ada_123_4567_question_1_2_kv.zip', 'ada (123): question_1_2_kv.zip'],
  ['anon_Ab3dE_4567_kv.zip', 'anon_Ab3dE (Ab3dE): kv.zip'],
  ['LATE_anon_01234_4567_kv.zip', 'anon_01234 (01234): kv.zip'],
  ['celik_ada123_question_89_4567_kv.zip', 'celik_ada (123): kv.zip'],
])('among the files of others, %s is %s', async (name, row) => {
  expect(await rows(named(name, 'ben_200_4500_kv.zip'))).toEqual([row, 'ben (200): kv.zip'].sort());
});

test('namesakes are two students, and only the files with LATE are late', async () => {
  const { students } = await read(named('ada_101_9001_kv.zip', 'ada_LATE_202_9002_kv.zip'));
  expect(students).toMatchObject([
    { name: 'ada', id: '101', platform: 'canvas', attempts: [{ isLate: false }] },
    { name: 'ada', id: '202', platform: 'canvas', attempts: [{ isLate: true }] },
  ]);
});

test("a number at the end of a file's name stays if it is the student's own", async () => {
  const files = named('ada_101_9001_part-1.zip', 'ada_101_9002_part-2.zip', 'ben_102_9004_sha-256.ts');
  expect(await rows({ ...files, 'ben_102_9003_raw-api-1.ts': "import './sha-256';" })).toEqual([
    'ada (101): part-1.zip, part-2.zip',
    'ben (102): raw-api.ts, sha-256.ts',
  ]);
});

test('the page of a link gives its target once, and no address of its own markup', async () => {
  const page = `<!DOCTYPE html PUBLIC "-//W3C//DTD XHTML 1.0 Transitional//EN"
    "http://www.w3.org/TR/xhtml1/DTD/xhtml1-transitional.dtd"><html xmlns="http://www.w3.org/1999/xhtml">
    <meta http-equiv="Refresh" content="0; url=https://code.example/ada/kv">
    <a href="https://code.example/ada/kv">x</a>`;
  expect(await rows({ 'ada_101_link.html': page })).toEqual(['ada (101): https://code.example/ada/kv']);
});

test.each([
  ['https://git.example/ada/kv?tab=readme#top', undefined],
  ['https://git.example/ada/kv/tree/lab1/labs', 'lab1'],
  ['https://git.example/ada/kv/-/tree/lab1?ref_type=heads', 'lab1'],
])('the page %s names its repository and branch', async (link, branch) => {
  const { students } = await read({ 'ada_101_link.html': `<a href="${link}">x</a>` });
  expect(students[0]!.attempts[0]!.items).toMatchObject([{ address: 'https://git.example/ada/kv', branch }]);
});

test.each([
  [['lab1_2024_10_ada.zip', 'lab1_2024_11_ben.zip']],
  [['kv_20261001_1200_ada.zip', 'kv_20261001_1300_ben.zip']],
  [['ada_101_500_kv.zip', 'ben_101_501_kv.zip']],
  [['cs_101_500_ada.zip', 'cs_101_500_ben.zip']],
  [['ada.zip', 'ben.zip', 'kv_101_500_final.zip']],
  [['ada.zip', 'lab1_2024_10_notes.zip']],
])('%j only resemble the names of Canvas', async (names) => {
  expect(await rows(named(...names))).toEqual(names.map((name) => `${name.slice(0, -4)}: ${name}`));
});
