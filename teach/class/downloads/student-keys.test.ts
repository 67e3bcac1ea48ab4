import { studentKeys } from './student-keys';

const at = (name: string, source: string) => ({ name, attempts: [{ source, items: [] }] });
const keysOf = (...names: string[]): readonly string[] => studentKeys(names.map((name, i) => at(name, `class/${i}`)));

test('a key is a name that every system and every address accepts', () => {
  const names = ['Ada Çelik', '../../etc', '<b>x</b>', '李明', '...', 'a'.repeat(300), 'Ada/Ben', '-rf'];
  for (const key of [...keysOf(...names), ...studentKeys(names.map((id) => ({ name: 'Ada', id })))])
    expect(key).toMatch(/^[a-z0-9][a-z0-9-]{0,50}$/);
  expect(keysOf('Ada Çelik')).toEqual(['ada-celik']);
});

test('keys are unique, and do not depend on other submissions or their order', () => {
  const [ada, ben] = [at('Ada', 'a.zip'), at('ADA', 'b.zip')];
  const keys = studentKeys([ada, ben]);
  expect(new Set(keys).size).toBe(2);
  expect(studentKeys([at('Eva', 'e.zip'), ben, ada]).slice(1)).toEqual([...keys].reverse());
  expect(new Set(studentKeys([ada, ada, ada])).size).toBe(3);
});

test.each([
  [{ id: '101' }, { id: '202' }],
  [{ id: 'Ab3dE' }, { id: 'ab3De' }],
  [{ email: 'a@example.com' }, { email: 'b@example.com' }],
])('the key of %j stays when a namesake appears, or the student hands in again', (one, other) => {
  const [alone] = studentKeys([{ ...at('Ada', 'first.zip'), ...one }]);
  const keys = studentKeys([
    { ...at('Ada', 'second.zip'), ...one },
    { ...at('Ada', 'third.zip'), ...other },
  ]);
  expect(keys[0]).toBe(alone);
  expect(keys[1]).not.toBe(alone);
});

test('no key is the name of a device of Windows', () => {
  for (const key of keysOf('Con', 'AUX', 'com1')) expect(key).toMatch(/^(con|aux|com1)-[0-9a-f]{6}$/);
  expect(keysOf('Connie')).toEqual(['connie']);
});
