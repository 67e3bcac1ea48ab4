import type { GradeResults } from '#grader/run/results';
import { sampleFailure, sampleResults } from '#grader/run/testing/sample-results';

import { junit } from './junit';

function failing(message: string): GradeResults {
  return sampleResults({ points: 1, verdict: 'crash', failure: sampleFailure({ message }) });
}

test.each([
  ['control characters', '\u0000\u0008\u000b\u001f'],
  ['U+FFFE and U+FFFF', '\ufffe\uffff'],
  ['single surrogates', '\ud800 \udfff'],
])('%s, which XML 1.0 forbids, are replaced', (_, characters) => {
  const expected = [...characters].map((character) => (character === ' ' ? ' ' : '\ufffd')).join('');
  expect(junit(failing(`a${characters}b`))).toContain(`message="a${expected}b"`);
});

test('all other characters stay, and marks of XML are escaped', () => {
  const text = 'tab\t é \ud7ff \ue000 \ufffd 😀 \u{10ffff}';
  expect(junit(failing(text))).toContain(`message="${text}"`);
  expect(junit(failing('<a b="c">&'))).toContain('message="&lt;a b=&quot;c&quot;&gt;&amp;"');
});
