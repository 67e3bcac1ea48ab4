import { named, read, rows } from '../testing/downloads';
import { brightspaceTime } from './brightspace-time';

test.each([
  ['Mar 12, 2027 924 PM', '2027-03-12T21:24:00'],
  ['Mar 12, 2027 1205 AM', '2027-03-12T00:05:00'],
  ['Mar 12, 2027 12_05\u202fp.m.', '2027-03-12T12:05:00'],
  ['12 March, 2027 0924', '2027-03-12T09:24:00'],
  ['12 maart 2027 2124', '2027-03-12T21:24:00'],
  ['1 févr. 2027 21 h 24', '2027-02-01T21:24:00'],
  ['12 de marzo de 2027 924 p. m.', '2027-03-12T21:24:00'],
  ['2027年3月12日 2124', '2027-03-12T21:24:00'],
  ['03-12-2027 2124', undefined],
  ['2027年3月12日 下午 924', undefined],
  ['Feb 30, 2027 924 PM', undefined],
  ['Mar 12, 2027 1324 PM', undefined],
])('the time %s is %s', (text, time) => {
  expect(brightspaceTime(text)).toBe(time);
});

test('attempts are in the order of their times, and namesakes and groups have their own rows', async () => {
  const files = named(
    '1-9 - Ada - Mar 12, 2027 1024 PM - new - final.zip',
    '1-9 - Ada - Mar 12, 2027 1024 PM - notes.pdf',
    '1-9 - Ada - Mar 12, 2027 924 PM - old.zip',
    '2-9 - Ada - Mar 12, 2027 924 PM - kv.zip',
    '2-9 - Team A - Ben - Mar 12, 2027 924 PM - first.zip',
    '2-9 - Team A - Eva - Apr 1, 2027 924 PM - second.zip',
  );
  const text = { '3-9 - Gus - Mar 12, 2027 924 PM/text.html': 'https://git.example/gus/kv.git' };
  expect(await rows({ ...files, ...text })).toEqual([
    'Ada (1): old.zip | new - final.zip, notes.pdf',
    'Ada (2): kv.zip',
    'Gus (3): https://git.example/gus/kv.git',
    'Team A (2): first.zip | second.zip',
  ]);
});

test('a time that cannot be read is named, and no order of attempts is guessed', async () => {
  const paths = ['1-9 - Ada - 03-12-2027 2124', '2-9 - Ben - 03-12-2027 2124', '2-9 - Ben - 04-11-2027 2124'];
  const [ada, ben] = (await read(named(...paths.map((path) => `${path}/kv.zip`)))).students;
  expect(ada).toMatchObject({ ambiguity: undefined, attempts: [{ notes: [expect.stringContaining('03-12-2027')] }] });
  expect(ben!.ambiguity).toContain('The order of the attempts is unknown');
});

test('the repositories in the comments are listed', async () => {
  const index = { 'index.html': '<td>See https://git.example/ada/kv.git</td>' };
  const { account } = await read({ ...named('1-9 - Ada - Mar 12, 2027 924 PM/kv.zip'), ...index });
  expect(account).toMatchObject([{ use: 'ignored', reason: expect.stringContaining('ada/kv.git') as string }]);
});
