import { withLicences } from './licence-notices';

test('a script gets the licence of each of its packages once, as a comment', () => {
  const inputs = ['kit/bytes.ts', 'node_modules/d3-zoom/src/zoom.js', 'node_modules/d3-zoom/src/event.js'];
  const script = withLicences('run();', [...inputs, 'node_modules/@codemirror/view/dist/index.js']);
  expect(script.match(/^Licence of .*/gm)).toEqual(['Licence of @codemirror/view:', 'Licence of d3-zoom:']);
  expect(script).toMatch(/Copyright .*Mike Bostock/);
  expect(script.replace(/\/\*[^]*?\*\//, '').trim()).toBe('run();');
});

test.each([
  ['estraverse/estraverse.js', /Copyright .*Yusuke Suzuki[^]*SUCH DAMAGE/],
  ['@bufbuild/protobuf/dist/cjs/wire/varint.js', /Copyright .*Google[^]*SUCH DAMAGE/],
])('%s has no licence file, so its own comment is used', (file, notice) => {
  expect(withLicences('', [`node_modules/${file}`])).toMatch(notice);
});

test('markdown-it is itself a bundle, so the packages in it get their licences, too', () => {
  const script = withLicences('', ['node_modules/markdown-it/dist/markdown-it.cjs.js']);
  const headings = script.match(/(?<=^Licence of ).*(?=:$)/gm)!;
  expect(headings.flatMap((heading) => heading.split(', ')).sort()).toEqual(['entities', 'markdown-it']);
});

test('the name of a licence file may include its kind, as in LICENSE-MIT.txt', () => {
  expect(withLicences('', ['node_modules/punycode.js/punycode.js'])).toMatch(/Copyright Mathias Bynens/);
});

test("TypeScript's notices about the code of third parties stay with its compiler", () => {
  expect(withLicences('', ['node_modules/typescript/lib/typescript.js'])).toMatch(/Unicode, Inc/);
});

test('a package whose licence is not found cannot be bundled', () => {
  expect(() => withLicences('', ['node_modules/estraverse/package.json'])).toThrow('no licence of');
});
