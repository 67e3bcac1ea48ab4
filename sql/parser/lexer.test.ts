import { Lexer } from './lexer';
import { parse } from './parse';
import { decodeInSteps, decodeStatement } from './raw-bytes';
import { STEP_LENGTH, type Steps } from './steps';
import { TokenStream } from './token-stream';

function counted<Result>(steps: Steps<Result>): { readonly count: number; readonly result: Result } {
  for (let count = 0; ; count++) {
    const step = steps.next();
    if (step.done) return { count, result: step.value };
  }
}

// The pattern has an odd length in bytes and in code units, so the steps end at all of its positions. The second half
// of U+10080 looks like a raw byte.
const PATTERN = Buffer.concat([Buffer.from("\u{10080}é'"), Buffer.of(0x80, 0x80, 0xe2, 0x82, 0xff, 0x41, 0x42)]);
const BYTES = Buffer.alloc(20 * STEP_LENGTH, Buffer.concat([PATTERN, Buffer.from('€')]));
const QUOTED = Buffer.from(`'${BYTES.toString('latin1').replaceAll("'", "\\'")}'`, 'latin1');

test.each([
  ['in quotes', QUOTED],
  ['with an introducer', Buffer.concat([Buffer.from('_binary'), QUOTED])],
  ['in hex', Buffer.from(`0x${BYTES.toString('hex')}`)],
  ['in hex with quotes', Buffer.from(`x'${BYTES.toString('hex')}'`)],
])('a long literal %s is decoded and read in many steps, and keeps its bytes', (_, literal) => {
  const sent = Buffer.concat([Buffer.from('DO '), literal]);
  const decoded = counted(decodeInSteps(sent, 'utf8mb4'));
  expect(decoded.result === decodeStatement(sent, 'utf8mb4')).toBe(true);
  const lexer = new Lexer(decoded.result);
  expect(decoded.count).toBeGreaterThan(15);
  expect(counted(lexer.steps()).count).toBeGreaterThan(25);
  const { expressions } = parse(new TokenStream(lexer)).node as unknown as { expressions: [{ value: Uint8Array }] };
  expect(BYTES.equals(expressions[0].value)).toBe(true);
});

test.each(['0x…g', "x'…g'", "x'…a'", "x'…"])('the long hex literal %s is a syntax error', (form) => {
  expect(() => parse(`SELECT ${form.replace('…', 'ab'.repeat(STEP_LENGTH))}`)).toThrow(/needs two hex digits/);
});
