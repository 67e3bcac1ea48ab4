import { isGivenFile, stackFramesIn } from './stack-frame';

test.each(['/my kv (1)/a.ts', 'C:\\José Müller\\kv (1)\\a.ts', '\\\\server\\a@b\\a.ts', 'kv (1)/10:30/a (2).ts'])(
  'each form of a frame yields the path %s',
  (file) => {
    const frames = [`async Store.put [as write] (${file}:3:7)`, `${file}:3:7`, `async ${file}:3:7`, `put (${file}:3)`];
    expect(stackFramesIn(['Error', ...frames, 'new Promise (<anonymous>)'].join('\n    at '))).toMatchObject([
      { method: 'put', file, line: 3, column: 7 },
      { method: '', file, line: 3, column: 7 },
      { method: '', file, line: 3, column: 7 },
      { method: 'put', file, line: 3 },
    ]);
  },
);

test('the folders above a project do not decide whether a file is given code', () => {
  const files = ['cluster/a.ts', 'C:\\labs\\typekv\\sql\\a.ts', '/cluster/home/lab1/a.ts', '/sql/labs/a.ts'];
  expect(files.filter(isGivenFile)).toEqual(files.slice(0, 2));
});
