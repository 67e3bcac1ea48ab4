import { findLoop, parseCode } from './find-loop';

const CODE = `async function scan(limit) {
  while (limit === 0) {}
  for (const key of keys) {
    while (key === undefined) {
      read(key);
    }
    keys.map((each) => each.length);
  }
  return limit;
}`;

/** The line of the loop around a text in the code. */
function lineOfLoop(text: string): number | undefined {
  const before = CODE.slice(0, CODE.indexOf(text)).split('\n');
  return findLoop(parseCode(CODE), { line: before.length, column: before.at(-1)!.length })?.line;
}

test('two loops in one function are two loops, and a loop inside of another one is not', () => {
  expect([lineOfLoop('limit === 0'), lineOfLoop('key === undefined'), lineOfLoop('read(key)')]).toEqual([2, 3, 3]);
});

test('code after a loop, and a function that is called in one, are not in the loop', () => {
  expect([lineOfLoop('return limit'), lineOfLoop('each.length')]).toEqual([undefined, undefined]);
});
