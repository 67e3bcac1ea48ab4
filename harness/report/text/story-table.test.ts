import type { Story } from '#harness/report/story/story';

import { storyTable } from './story-table';

/** The commit indexes of the stores 1 and 2 change, and that of store 3 does not. */
function titles(blamed?: string[]): string[] {
  const commit = (text: string) => ({ rows: { commit: [{ text }] } });
  const story: Story = {
    actors: [1, 2, 3].map((id) => ({ name: `store ${id}`, kind: 'machine', state: commit('1') })),
    steps: [{ say: 'One.' }, { say: 'Two.', state: { 'store 1': commit('2'), 'store 2': commit('3') } }],
    blamed,
  };
  return storyTable(story, 80)
    .header.split('  ')
    .map((title) => title.trim())
    .filter(Boolean);
}

test('the first column is that of the machine that has broken the rule', () => {
  expect(titles()).toEqual(['store 1 commit', 'store 2 commit']);
  expect(titles(['store 2'])).toEqual(['store 2 commit', 'store 1 commit']);
});

test('the state of other machines never stands alone', () => {
  expect(titles(['store 3'])).toEqual([]);
});
