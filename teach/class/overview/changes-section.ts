import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { type SubmissionChange, describeCauses, describePoints } from '#teach/class/changes';

import { nameMarkup } from './frame';

/** The submissions that differ from those of the earlier run. */
export function changesSection(changes: readonly SubmissionChange[]): string {
  if (changes.length === 0) return '<p>Nothing has changed.</p>';
  return `<div class="wide"><table>
<thead><tr><th scope="col">Student</th><th scope="col">Files</th><th scope="col">Points</th>\
<th scope="col">Newly pass</th><th scope="col">Newly fail</th></tr></thead>
<tbody>
${changes.map(row).join('\n')}
</tbody>
</table></div>`;
}

function row(change: SubmissionChange): string {
  const { name, kind, gained, lost } = change;
  const causes = describeCauses(change);
  const files = `${filesOf(change)}${causes === '' ? '' : `<br>${text(causes)}`}`;
  const points = kind === 'changed' ? describePoints(change) : '';
  return (
    `<tr><th scope="row">${nameMarkup(name)}</th><td>${files}</td><td ` +
    `class="points">${text(points)}</td><td>${listOf(gained)}</td><td>${listOf(lost)}</td></tr>`
  );
}

function filesOf({ kind, hasOtherFiles }: SubmissionChange): string {
  if (kind === 'new') return 'new submission';
  if (kind === 'missing') return 'no submission any more';
  // Say whether the files changed: if not, the student did not cause the difference.
  return hasOtherFiles ? 'other files' : 'the same files';
}

function listOf(ids: readonly string[]): string {
  return ids.map((id) => `<code>${text(id)}</code>`).join(' ');
}
