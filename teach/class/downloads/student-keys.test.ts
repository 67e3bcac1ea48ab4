import { submissionKeys } from './submission-keys';

const keysOf = (...names: string[]): readonly string[] =>
  submissionKeys(names.map((name, i) => ({ name, source: `class/${name}-${i}` })));

test('a key is a name that every system and every address accepts', () => {
  const names = ['Ada Çelik', '../../etc', '<b>x</b>', '李明', '...', 'a'.repeat(300), 'Ada/Ben', '-rf'];
  for (const key of keysOf(...names)) expect(key).toMatch(/^[a-z0-9][a-z0-9-]{0,50}$/);
  expect(keysOf('Ada Çelik')).toEqual(['ada-celik']);
});

test('keys are unique, and do not depend on other submissions or their order', () => {
  const [ada, ben] = [
    { name: 'Ada', source: 'a.zip' },
    { name: 'ADA', source: 'b.zip' },
  ];
  const keys = submissionKeys([ada, ben]);
  expect(new Set(keys).size).toBe(2);
  expect(submissionKeys([{ name: 'Eva', source: 'e.zip' }, ben, ada]).slice(1)).toEqual([...keys].reverse());
  expect(new Set(submissionKeys([ada, ada, ada])).size).toBe(3);
});

test('no key is the name of a device of Windows', () => {
  for (const key of keysOf('Con', 'AUX', 'com1')) expect(key).toMatch(/^(con|aux|com1)-[0-9a-f]{6}$/);
  expect(keysOf('Connie')).toEqual(['connie']);
});
